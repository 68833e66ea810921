/** Stand in for services that translate and transcribe. Put the calls of your own here, where their keys stay secret. */

/** @param {{text: string, language: string}} request */
export async function translate({ text, language }) {
  return `[${language}] ${text}`;
}

/**
 * A real service needs the sound. `url` is a `data:` URL, or a link to a file. Anybody who can call the route chooses it,
 * so fetch a link only if it begins with the address of your node.
 *
 * @param {{url: string}} request
 * @param {{transcript: string}} texts
 */
export async function transcribe({ url }, texts) {
  return url ? texts.transcript : '';
}
