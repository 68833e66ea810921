/**
 * An object that is `target`, except for some members. Methods of the target run on the target, so they keep their
 * private fields and its events. Assignments change the target.
 *
 * @template {object} T
 * @param {T} target
 * @param {Partial<T>} members
 * @returns {T}
 */
export function overlay(target, members) {
  return new Proxy(target, {
    get(_, name) {
      if (Object.hasOwn(members, name)) return Reflect.get(members, name);

      const value = Reflect.get(target, name);
      const isMethod = typeof value === 'function' && !Object.hasOwn(target, name);
      return isMethod ? value.bind(target) : value;
    },
  });
}
