/** What the members of a cluster have. */

import { X509Certificate } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { history } from './backend.js';

export const certificate = (one, name) => new X509Certificate(one.read(`data/cluster/${name}.pem`));
export const keys = (one) => readdirSync(one.path('data/cluster')).filter((name) => name.endsWith('.key'));
export const texts = async (one, token) => history(await one.backend.connect('bo', token), 1, 'ann');
