/* eslint-disable no-unused-vars -- the joined modules follow */
const modules = {};
const root = new URL('ROOT', import.meta.url).href;
const moduleUrl = (name) => root + name.replace(/^web\//, '').replace(/^sdk\/js\//, 'sdk/');
const version = 'assets/VERSION/';
const failures = {};
async function importFile(name) {
  const directory = root.replace(/(assets\/[0-9a-f]{16}\/)?$/, version);
  try {
    return await import(`${directory}sdk/chat/${name}.js${failures[name] ? `?${failures[name]}` : ''}`);
  } catch (cause) {
    failures[name] = (failures[name] ?? 0) + 1; // browsers remember that an address has failed
    throw Object.assign(new Error(`cannot load the part ${name} of the chat`, { cause }), { code: 'network' });
  }
}
async function importPart(name) {
  const lean = await importFile(`lean/${name}`); // during an upgrade, a node of another version can answer
  const fits = lean.version === version && lean.needs.every((needed) => needed in modules);
  return fits ? lean.run(modules, moduleUrl, importFile, importPart) : (await importFile(name)).default;
}
