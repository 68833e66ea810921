/** Intended differences between entry points. The reason of each is a quotation, and a test looks for it in `docs/`. */

/** `change` has the effects that differ, or returns them for the row's effects. `undefined` removes an effect. */
export function because(page, quotation, change) {
  const apply = (effects) => ({ ...effects, ...(typeof change === 'function' ? change(effects) : change) });
  return { page, quotation, apply };
}

export const NO_OPERATOR = because('webhooks.md', '`null` for the back end', ({ events = [] }) => ({
  events: events.map((event) => event.replace(/ by \w+$/, '')),
}));
const NO_NOTICE = because('contacts.md', 'A change by the back end does not', { messages: [] });

/** `entrust/*`, the console and commands in a hosted group. */
export const BACK_END = [NO_NOTICE, NO_OPERATOR];

/** `group/*` in a hosted group. */
export const OLDER_CALL = [NO_NOTICE, because('contacts.md', 'no event of the `contacts` webhook', { events: [] })];

export const IMPORT = [
  because('contacts.md', 'causes no webhook events', { events: [] }),
  because('decisions/actions.md', 'tell nobody', ({ frames = {} }) => ({
    messages: [],
    frames: Object.fromEntries(Object.entries(frames).filter(([name]) => !name.startsWith('changed'))),
  })),
];
