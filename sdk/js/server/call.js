/** RongCloud's calls. Such a call is never repeated, because a failed one may have had an effect. */

import { CallError } from './call-error.js';
import { fileRequest, jsonRequest, notFromNode, post } from './request.js';

const SUCCESS = 200;

/**
 * @param {import('./backend.js').App} app
 * @param {string} path
 * @param {object} fields
 * @param {Uint8Array | undefined} file
 * @returns {Promise<Record<string, any>>}
 */
export async function callApi(app, path, fields, file) {
  if (!/^\w+(\/\w+)*$/.test(path)) throw new TypeError('The path of a call must look like group/join.');
  const needsFile = path === 'file/upload';
  const hasFile = file instanceof Uint8Array;
  if (needsFile !== hasFile) {
    throw new TypeError('file/upload needs the bytes of a file, and other calls take none.');
  }

  const route = `/${path}.json`;
  const request = hasFile ? fileRequest(path, route, fields, file) : jsonRequest(path, route, JSON.stringify(fields));
  const { status, answer } = await post(app, request);

  if (!answer || !Number.isInteger(answer.code)) throw notFromNode(path, status);
  if (answer.code === SUCCESS) return answer;
  throw new CallError(path, answer.code, String(answer.errorMessage ?? ''));
}
