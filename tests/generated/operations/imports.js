/** Messages and tokens of another service, through `hongyan migrate`. */

import { writeFileSync } from 'node:fs';
import { APP } from '../clients/http.js';
import { Outcome } from '../clients/outcome.js';
import { NO, YES } from '../model/logic.js';
import { newMessage, store } from './writing.js';

/** Imports rows, as JSON lines. The body of the outcome is the summary. */
async function migrate(node, kind, rows, ...flags) {
  const path = `${node.configuration}.import`;
  writeFileSync(path, rows.map((row) => JSON.stringify(row)).join('\n'));
  const { code, text } = await node.command('migrate', kind, '--app', APP.key, path, ...flags);
  return code === 0 ? Outcome.ok({ summary: text }) : Outcome.unknown(`exit code ${code}`, { msg: text });
}

/** An import leaves out every id that was ever erased. */
const isImportable = (account) => !account.previous;

export const IMPORTS = [
  {
    name: 'import a message',
    weight: 3,
    async run(step) {
      const { cluster, model, random, subject } = step;
      const [node, to] = [random.pick(cluster.healthy), step.other()];
      if (!isImportable(subject) || !isImportable(to)) return;
      const message = Object.assign(newMessage(step, subject, model.between(subject, to), node), { isImported: true });
      const text = model.write(step, { role: 'message', author: subject, message, isSearchable: true });
      const content = { content: text.phrase };
      const timestamp = Date.now() - random.pick([1000, 3_600_000, 400 * 86_400_000]);
      const msgUID = `old-${text.serial}`;
      const line = {
        fromUserId: subject.id,
        targetId: to.id,
        targetType: 1,
        classname: 'RC:TxtMsg',
        content,
        timestamp,
        msgUID,
      };
      await store(step, text, { node }, async () => {
        const outcome = step.did(
          `${node} imports ${text.phrase} from ${subject} to ${to}`,
          await migrate(node, 'messages', [line]),
        );
        message.id = /^Message (\w{26})/.exec((await node.command('why', msgUID)).text)?.[1];
        return outcome;
      });
      Object.assign(message, { line, hasEvent: NO });
    },
  },
  {
    name: 'repeat all imports',
    weight: 1,
    async run(step) {
      const { cluster, model, random } = step;
      const node = random.pick(cluster.healthy);
      const lines = model.messages.filter(({ line, isShared }) => line && isShared).map(({ line }) => line);
      const tokens = [...model.erased, ...model.accounts]
        .flatMap((account) => account.tokens)
        .filter((token) => token.row);
      if (lines.length > 0)
        step.did(`${node} imports ${lines.length} messages again`, await migrate(node, 'messages', lines));
      if (tokens.length > 0)
        step.did(
          `${node} imports ${tokens.length} tokens again`,
          await migrate(
            node,
            'users',
            tokens.map(({ row }) => row),
          ),
        );
    },
  },
  {
    name: 'import a token',
    weight: 1,
    // Until the others have it, only this node knows the token.
    needs: ({ cluster }) => cluster.healthy.length === cluster.nodes.length,
    async run(step) {
      const { model, random, subject: account } = step;
      // A revocation of earlier tokens covers every imported one.
      if (!isImportable(account) || account.tokens.some(({ revoked }) => revoked.value !== NO)) return;
      const [node, row] = [step.node(), { userId: account.id, token: `${random.hex(40)}@nav.invalid` }];
      const request = async () =>
        step.did(`${node} imports a token of ${account}`, await migrate(node, 'users', [row]));
      const outcome = await step.change(node, [[model.fact('registered', account), YES]], request);
      if (!outcome.isOk) return step.violation('a healthy node imports no token', `${outcome}`);
      await step.share(node);
      account.tokens.unshift({
        value: row.token,
        row,
        account,
        step,
        issued: 0,
        revoked: model.fact('revoked', row.token),
      });
    },
  },
  {
    name: 'import and withdraw a friend',
    weight: 0.5,
    needs: ({ cluster }) => cluster.healthy.length === cluster.nodes.length,
    // The model does not change, so the readers find a friend who stays, and any other friendship that is withdrawn.
    async run(step) {
      const kept = { userId: 'imported-1', targetId: 'imported-2' };
      const unknown = '--allow=unknown-users';
      const node = step.node();
      step.did(
        `${node} imports a friend of ${step.subject}`,
        await migrate(node, 'friends', [{ ...kept, userId: step.subject.id }], unknown),
      );
      const withdrawn = step.did(
        `${node} withdraws that friend`,
        await migrate(node, 'friends', [kept], unknown, '--complete', '--yes'),
      );
      if (!withdrawn.isOk) return step.violation('a healthy cluster withdraws no friend', `${withdrawn}`);
      await step.share(node);
      const verified = await migrate(step.node(), 'friends', [kept], unknown, '--verify');
      if (!verified.isOk) step.violation('a complete table differs after its import', `${verified}`);
    },
  },
];
