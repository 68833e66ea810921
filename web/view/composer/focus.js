/**
 * Keeps the typing in the text field. The field keeps the focus when the user clicks in its form. After a click
 * elsewhere in the conversation, the next character brings the focus back.
 *
 * On a touch screen, the focus decides whether the keyboard is shown. So a tap leaves the focus where it is.
 */

/** What needs the focus for its own keys. */
const FIELDS = 'input, textarea, select';

export class ComposerFocus {
  /** Whether the user has last used a finger or a pen. */
  isTouch = false;
  #input;

  /** @param {import('../ui.js').Ui} ui @param {HTMLFormElement} form @param {HTMLTextAreaElement} input */
  constructor({ frame, byId, signal }, form, input) {
    this.#input = input;
    const options = { capture: true, signal };
    frame.addEventListener('pointerdown', (e) => (this.isTouch = e.pointerType !== 'mouse'), options);
    frame.addEventListener('keydown', () => (this.isTouch = false), options);

    form.addEventListener('mousedown', (e) => {
      if (/** @type {Element} */ (e.target).closest(FIELDS)) return;
      e.preventDefault();
      this.resume();
    });

    const conversation = byId('conversation', HTMLElement);
    conversation.addEventListener('keydown', (e) => {
      const target = /** @type {Element} */ (e.target);
      // Nodes in slots belong to the site.
      if (!typesCharacter(e) || !conversation.contains(target) || target.closest(FIELDS)) return;

      // The browser puts the character where the focus is after this event. The site must not take it for a shortcut.
      this.resume();
      if (input.matches(':focus')) e.stopPropagation();
    });
  }

  /** Gives the focus back to the field, unless that could bring up the keyboard of a phone. */
  resume() {
    if (!this.isTouch) this.#input.focus({ preventScroll: true });
  }
}

/** Whether a key writes something. The space bar presses buttons and scrolls. @param {KeyboardEvent} e */
export function typesCharacter(e) {
  const isShortcut = (e.ctrlKey || e.metaKey) && !e.getModifierState('AltGraph');
  return !isShortcut && /^(\S|Dead|Process)$/u.test(e.key);
}
