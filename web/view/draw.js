/**
 * The one way to draw.
 *
 * A view has two functions. The first reads the state, and returns *values*: plain data with all that the view shows.
 * The second makes elements from these values, and reads no state. It runs only if the values or the language differ
 * from those of its last run, so no view has to list what it depends on.
 *
 * Plain data are primitives, arrays and object literals. A change within a Set, Map or Date is not noticed.
 */

/** @typedef {import('./ui.js').Ui} Ui */

/**
 * A deep copy. The store changes its objects in place, so values are compared with a copy. Strings are shared, which
 * makes a long one cheap to compare.
 *
 * @type {(value: any) => unknown}
 */
function copy(value) {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copy);

  const copied = { ...value };
  for (const name in copied) copied[name] = copy(copied[name]);
  return copied;
}

/** @type {(a: any, b: any) => boolean} */
function isEqual(a, b) {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return Object.is(a, b);

  // This runs for each row of each drawing, so it allocates nothing.
  let surplus = 0;
  for (const name in a) {
    if (a[name] !== b[name] && !isEqual(a[name], b[name])) return false;
    surplus++;
  }
  for (const name in b) {
    if (!(name in a)) return false;
    surplus--;
  }
  return surplus === 0;
}

/**
 * Returns a function that calls `draw` only with new values, and returns the latest result.
 *
 * @template Values, Result
 * @param {Ui} ui
 * @param {(values: Values) => Result} draw
 * @returns {(values: Values) => Result}
 */
export function drawer(ui, draw) {
  /** @type {{values: unknown, language: number, result: Result} | undefined} */
  let last;
  return (values) => {
    const language = ui.texts.revision;
    if (last?.language !== language || !isEqual(values, last.values)) {
      last = { values: copy(values), language, result: draw(values) };
    }
    return last.result;
  };
}

/**
 * Returns a function from the values of a list's rows to their elements. Each key has its own drawer, until a list
 * lacks that key.
 *
 * @template {{key: string}} Values
 * @template Result
 * @param {() => (values: Values) => Result} newDrawer
 * @returns {(rows: Values[]) => Result[]}
 */
export function rowDrawer(newDrawer) {
  /** @type {Map<string, (values: Values) => Result>} */
  let drawers = new Map();
  return (rows) => {
    const earlier = drawers;
    drawers = new Map();
    return rows.map((values) => {
      const draw = earlier.get(values.key) ?? newDrawer();
      drawers.set(values.key, draw);
      return draw(values);
    });
  };
}
