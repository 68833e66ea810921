/** For pages: posts to the site, and returns its answer. If the site refuses, the error has the site's reason. @param {string} path */
export async function post(path) {
  const response = await fetch(path, { method: 'POST' });
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}
