/** What clients write: ordinary values, and hostile ones that the protocol allows. */

import { ulid } from '../../../sdk/js/ulid.js';
import { NO } from '../model/logic.js';
import { WORDS } from '../model/markers.js';
import { KIND } from '../model/model.js';

/** From docs/limits.md. */
export const LIMITS = { content: 131_072, keys: 300, value: 4096, name: 256, extra: 4096, nesting: 100 };
export const ROOMS = ['live'];
/** A chatroom that only tokens can enter whose scope names it, and one that nobody may create. */
export const CLOSED_ROOM = 'backstage';
export const UNKNOWN_ROOM = 'unknown';

/** Characters that take 1, 3, 4, 2 and 6 bytes in JSON. */
const FILLERS = ['x', '北', '😀', '"', '\u0001'];
/** Fields of a content that the server sets or reads. `interrupted` decides which copy of an id counts. */
const FIELDS = [
  'interrupted',
  'interrupted',
  'interrupted',
  'recalled',
  'edited',
  'mentionedInfo',
  'user',
  'referMsg',
  'extra',
  'title',
  'name',
  '__proto__',
  '$serde_json::private::RawValue',
];
const nested = (depth) => (depth === 0 ? 0 : [nested(depth - 1)]);
export const VALUES = [
  false,
  null,
  0,
  -1,
  1e308,
  '',
  '\u0000',
  [],
  {},
  { type: { toString: 0 } },
  { type: 2, userIdList: 7 },
  nested(LIMITS.nesting - 2),
];
const CLASSES = [
  'RC:ImgMsg',
  'RC:FileMsg',
  'RC:ReferenceMsg',
  'RC:GrpNtf',
  'RC:DizNtf',
  'RC:StreamMsg',
  'App:Own',
  'x'.repeat(64),
];
/** Distances of an id's time from now, in milliseconds. The last two need `again`. */
const TIMES = [50_000, 3000, -3000, -50_000, -600_000, -6 * 86_400_000];

export const newId = (random, time = Date.now()) => ulid(time, random.next);

/** The `id` and `again` of a message whose time is not now. */
export function oddId(random) {
  const distance = random.pick(TIMES);
  return { id: newId(random, Date.now() + distance), again: distance < -50_000 || random.chance(0.3) };
}

/** Sometimes a word that a rule may forbid. */
export function anyWord(random, probability = 0.25) {
  return random.chance(probability) ? random.pick(Object.values(WORDS)) : undefined;
}

export const anyFiller = (random) => random.pick(FILLERS);

/** A text of exactly this many characters. */
export function withCharacters(phrase, count, filler) {
  return `${phrase} ${filler.repeat(count - phrase.length - 1)}`;
}

/** A text of almost this many bytes in JSON. */
export function withBytes(phrase, bytes, filler) {
  const each = Buffer.byteLength(JSON.stringify(filler)) - 2;
  return `${phrase} ${filler.repeat(Math.floor((bytes - phrase.length - 1) / each))}`;
}

/** The forms of a message. Each returns its `type` and `content`. Words are checked only in forms that are `isText`. */
export const FORMS = {
  plain: {
    isText: true,
    make: (phrase) => ({ type: 'RC:TxtMsg', content: { content: phrase } }),
  },
  poll: {
    isText: true,
    make(phrase, random) {
      const content = random.pick([`${phrase}\n1️⃣ Yes\n2️⃣ No`, `Which?\n1️⃣ None\n2️⃣ ${phrase}`]);
      return { type: 'RC:TxtMsg', content: { content, 'hy:poll': { multiple: true } } };
    },
  },
  'at the size limit': {
    isText: true,
    make: (phrase, random) => ({
      type: 'RC:TxtMsg',
      content: { content: withBytes(phrase, LIMITS.content - '{"content":""}'.length, anyFiller(random)) },
    }),
  },
  'with the preview of a link': {
    isText: true,
    make(phrase) {
      // Nothing fetches this link.
      const url = 'https://site.invalid/';
      const preview = { url, title: phrase, text: phrase };
      return { type: 'RC:TxtMsg', content: { content: `${phrase} ${url}`, 'hy:preview': preview } };
    },
  },
  'with an odd field': {
    isText: true,
    make: (phrase, random) => ({
      type: 'RC:TxtMsg',
      content: { [random.pick(FIELDS)]: random.chance(0.6) || random.pick(VALUES), content: phrase },
    }),
  },
  'of an odd class or shape': {
    isText: false,
    make: (phrase, random) => ({
      type: random.pick(['RC:TxtMsg', ...CLASSES]),
      content: random.pick([
        phrase,
        [phrase],
        { content: [phrase] },
        { content: { content: phrase } },
        { [phrase]: random.pick(VALUES) },
      ]),
    }),
  },
};

/** Standard classes, and their fields for the link to a file. */
const LINK_FIELDS = { 'RC:ImgMsg': 'imageUri', 'RC:FileMsg': 'fileUrl', 'RC:SightMsg': 'sightUrl' };

/** The form of a message with a link. */
export const linkForm = (url) => ({
  isText: false,
  make(phrase, random) {
    const [type, field] = random.pick(Object.entries(LINK_FIELDS));
    return { type, content: { name: phrase, [field]: url } };
  },
});

/** A conversation for the subject. It is usually one in which the subject is a member. */
export function anyConversation(step, kinds = [KIND.private, KIND.group, KIND.discussion]) {
  const { model, random, subject } = step;
  const shared = model.conversations.filter(
    (conversation) => conversation.hasMembers && kinds.includes(conversation.kind),
  );
  const own = shared.filter((conversation) => model.membership(subject, conversation).value !== NO);
  const group = random.pick(random.chance(0.9) ? own : shared);
  if (group && random.chance(0.45)) return group;
  return model.between(subject, random.chance(0.05) ? subject : step.other());
}
