/* eslint-disable no-unused-vars -- the joined modules follow */
const modules = {};
const root = new URL('ROOT', import.meta.url).href;
const moduleUrl = (name) => root + name.replace(/^web\//, '').replace(/^sdk\/js\//, 'sdk/');
const failures = {};
async function importPart(name) {
  const directory = root.replace(/(assets\/[0-9a-f]{16}\/)?$/, 'assets/VERSION/');
  try {
    return (await import(`${directory}sdk/chat/${name}.js${failures[name] ? `?${failures[name]}` : ''}`)).default;
  } catch (cause) {
    failures[name] = (failures[name] ?? 0) + 1; // browsers remember that an address has failed
    throw Object.assign(new Error(`cannot load the part ${name} of the chat`, { cause }), { code: 'network' });
  }
}
