/**
 * The codes of errors. The SDK, the server and the page use the same ones.
 */

/** The error's code, or `unknown`. @param {unknown} e */
export function code(e) {
  return e && typeof e === 'object' && 'code' in e && typeof e.code === 'string' ? e.code : 'unknown';
}

/** The words with which the application's back end has refused something, or ''. @param {unknown} e */
export function reasonOf(e) {
  return e && typeof e === 'object' && 'reason' in e && typeof e.reason === 'string' ? e.reason : '';
}

/** The time after which the server would accept what it has refused, ms; 0: it has named none. @param {unknown} e */
export function retryAfterOf(e) {
  return e && typeof e === 'object' && 'retryAfter' in e && typeof e.retryAfter === 'number' ? e.retryAfter : 0;
}

/** Whether the same request can succeed later. @param {unknown} e */
export const isPassing = (e) => ['network', 'busy', 'not_supported'].includes(code(e));

/** Whether the server has not answered a request, or could not work on it now. @param {unknown} e */
export const isTemporary = (e) => ['network', 'timeout', 'busy', 'rate_limited', 'internal'].includes(code(e));

/** Whether a request has failed, as opposed to a refusal, which is an answer. @param {unknown} e */
export const isFailure = (e) => isTemporary(e) || code(e) === 'closed';

/** Whether another token can help. @param {unknown} e */
export const needsNewToken = (e) => ['bad_token', 'token_expired'].includes(code(e));

/** @param {string} name the `code` of the error @param {string} message */
export const errorOf = (name, message) => Object.assign(new Error(message), { code: name });
