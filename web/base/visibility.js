/**
 * Whether the user can see the chat's window, and has it in front. The document knows that, unless it is in the WebView
 * of an app. There, the app tells it.
 */

/** Emits `visibilitychange`, `focus` and `blur`, like a document and its window. It is also the SDK's `lifecycle`. */
export class Visibility extends EventTarget {
  /** What the app has said. null: the document decides. @type {boolean | null} */
  override = null;

  get isHidden() {
    return this.override === null ? document.hidden : !this.override;
  }

  get visibilityState() {
    return this.isHidden ? 'hidden' : 'visible';
  }

  get hasFocus() {
    return this.override ?? document.hasFocus();
  }

  /** @param {boolean | null} isVisible see `override` */
  setOverride(isVisible) {
    if (isVisible === this.override) return;
    this.override = isVisible;
    this.dispatchEvent(new Event('visibilitychange'));
    this.dispatchEvent(new Event(this.hasFocus ? 'focus' : 'blur'));
  }

  /** Repeats the events of the document and its window, while the app says nothing. @param {AbortSignal} signal */
  followDocument(signal) {
    const repeat = (/** @type {Event} */ { type }) => {
      if (this.override === null) this.dispatchEvent(new Event(type));
    };
    document.addEventListener('visibilitychange', repeat, { signal });
    addEventListener('focus', repeat, { signal });
    addEventListener('blur', repeat, { signal });
    return this;
  }
}
