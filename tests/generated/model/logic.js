/** Truth with three values. `MAYBE` stands for what the test cannot know, and never causes a violation. */

export const NO = 0;
export const MAYBE = 0.5;
export const YES = 1;

export const and = (...values) => Math.min(YES, ...values);
export const or = (...values) => Math.max(NO, ...values);
export const not = (value) => YES - value;
export const truth = (condition) => (condition ? YES : NO);

/** Whether the value of a fact is one of `wanted`. */
export const is = (value, ...wanted) => (value === MAYBE ? MAYBE : truth(wanted.includes(value)));

/** The common value of two, or `MAYBE`. */
export const agreed = (a, b) => (a === b ? a : MAYBE);

/** A node acts on a fact of another node shortly after it has stored it. No request shows that moment. */
const GRACE_MS = 1500;

/** A setting that all nodes come to know, such as a ban or a membership. */
export class Fact {
  /** The step that has changed it last. */
  step;
  /** The node that has accepted that change. */
  node;
  #isChanging = false;
  /** Since when all nodes have it. */
  #sharedAt = 0;

  /** `value` is what all nodes agree on in the end. */
  constructor(value = NO) {
    this.value = value;
  }

  /** The value that `node` acts on now. Without a node: the value that all nodes act on. */
  at(node) {
    if (this.#isChanging) return MAYBE;
    const isKnown = Date.now() - this.#sharedAt > GRACE_MS || (node && node === this.node);
    return isKnown ? this.value : MAYBE;
  }

  get isShared() {
    return this.#sharedAt !== Infinity;
  }

  beginChange() {
    this.#isChanging = true;
  }

  /** `done`: whether `node` has carried out the change. */
  endChange(step, node, value, done) {
    this.#isChanging = false;
    if (done === NO || (value === this.value && this.isShared)) return;
    // A node that lacks the previous change can find nothing to do.
    this.value = done === YES && (this.isShared || node === this.node) ? value : MAYBE;
    this.step = step;
    this.node = node;
    this.#sharedAt = Infinity;
  }

  share() {
    if (!this.isShared) this.#sharedAt = Date.now();
  }
}
