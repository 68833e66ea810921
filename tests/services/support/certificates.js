/** A machine with certificates, and what a client of its node gets. */

import { once } from 'node:events';
import { connect } from 'node:tls';
import { Machine } from './machine.js';

const TLS = 'tls.certificate = "chain"\ntls.key = "key"';
/** A machine with the authority `ca`, its certificate `own`, and the unrelated `other`. */
export async function withCertificates(t) {
  const machine = await Machine.create(t);
  machine.certificate('ca');
  machine.certificate('own', '-CA ca.pem -CAkey ca.key');
  machine.certificate('other');
  machine.configure(TLS);
  const [own, ca, key] = ['own.pem', 'ca.pem', 'own.key'].map((name) => machine.read(name));
  return { machine, own, ca, key };
}

/** The names of the certificates that a client gets. */
export async function served(machine) {
  const socket = connect({ host: '127.0.0.1', port: machine.port, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const names = [];
  for (
    let each = socket.getPeerCertificate(true);
    each && !names.includes(each.subject.CN);
    each = each.issuerCertificate
  )
    names.push(each.subject.CN);
  socket.destroy();
  return names;
}
