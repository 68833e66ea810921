/**
 * An internet for previews of links, in the namespaces of `isolate`. It has no route to the outside. Its names, its
 * certificate authority and its proxy are its own, and one server answers at all its addresses.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import { connect } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { isIsolated } from '../../calls/support/isolate.js';
import { program } from '../../support/needs.js';

/** Nodes take 11.0.0.0/8 for public. */
export const HOSTS = {
  'site.test': ['11.0.0.10'],
  'other.test': ['11.0.0.11'],
  'uncertified.test': ['11.0.0.12'],
  'intranet.test': ['10.9.0.10'],
  'loopback.test': ['127.0.0.2'],
  'mixed.test': ['11.0.0.13', '10.9.0.11'],
  // An address of the nodes' machine, the names of the nodes, and another name for the address of one.
  'machine.test': ['11.0.1.1'],
  'east.test': ['11.0.0.21'],
  'west.test': ['11.0.0.22'],
  'alias.test': ['11.0.0.22'],
};

const run = (name, line, cwd) => execFileSync(program(name), line.split(' '), { cwd, stdio: 'pipe' });

export class LinkedSites {
  directory = mkdtempSync(join(tmpdir(), 'hongyan-sites-'));
  authority = join(this.directory, 'ca.pem');
  /** The functions that respond, by path. */
  paths = {};
  /** The address and the port at which each connection has arrived. */
  connections = [];
  requests = [];
  /** What the proxy was asked to connect to. */
  tunnels = [];
  #servers = [];

  async start() {
    assert.ok(isIsolated);
    assert.deepEqual(networkInterfaces(), {}, 'the network is new');
    this.#createNetwork();
    const identity = this.#createCertificates();

    const respond = (request, response) => {
      this.requests.push(request);
      (this.paths[request.url] ?? (() => response.writeHead(404).end()))(response);
    };
    const sites = {
      443: https.createServer(identity, respond),
      8443: https.createServer(identity, respond),
      80: http.createServer(respond),
    };
    for (const [port, server] of Object.entries(sites)) {
      server.on('connection', ({ localAddress }) => this.connections.push(`${localAddress}:${port}`));
      await this.#listen(server, Number(port), '0.0.0.0');
    }

    const proxy = http.createServer().on('connect', ({ url }, client) => this.#tunnel(url, client));
    await this.#listen(proxy, 3128, '127.0.0.1');
  }

  stop() {
    for (const server of this.#servers) server.close().closeAllConnections();
  }

  #listen(server, port, address) {
    this.#servers.push(server);
    return once(server.listen(port, address), 'listening');
  }

  #tunnel(target, client) {
    this.tunnels.push(target);
    const [host, port] = target.split(':');
    const site = connect(Number(port), host, () => client.write('HTTP/1.1 200 OK\r\n\r\n'));
    site.on('error', () => client.destroy());
    client.on('error', () => site.destroy());
    client.pipe(site).pipe(client);
  }

  /** A local route makes addresses reachable without giving them to an interface. */
  #createNetwork() {
    run('ip', 'link set lo up');
    run('ip', 'route add local 11.0.0.0/24 dev lo');
    run('ip', 'route add local 10.9.0.0/24 dev lo');
    run('ip', 'address add 11.0.1.1/32 dev lo');

    const lines = Object.entries(HOSTS).flatMap(([name, all]) => all.map((address) => `${address} ${name}\n`));
    const files = {
      hosts: `127.0.0.1 localhost\n${lines.join('')}`,
      'nsswitch.conf': 'hosts: files\n',
      'host.conf': 'multi on\n',
    };
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(this.directory, name), text);
      run('mount', `--bind ${name} /etc/${name}`, this.directory);
    }
  }

  #createCertificates() {
    const names = Object.keys(HOSTS).filter((name) => name !== 'uncertified.test');
    const create = (name, more) =>
      run(
        'openssl',
        `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem ${more}`,
        this.directory,
      );
    create('ca', '-days 1');
    create(
      'site',
      `-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=${names.map((name) => `DNS:${name}`)}`,
    );

    const read = (name) => readFileSync(join(this.directory, name));
    return { key: read('site.key'), cert: read('site.pem') };
  }
}
