/**
 * The dialog in which users change their profile, who sees it, and who can add them as a friend.
 */

import { h } from '../dom.js';
import { field, formDialog, select } from './controls.js';

/** @typedef {import('../../chat/contacts.js').Contacts} Contacts */
/** @typedef {import('../../../sdk/js/host/types.js').Card} Card */

/** Longest values, as on the server. */
const TEXT_LENGTH = 32;
const EMAIL_LENGTH = 128;

/** @param {Contacts} contacts @param {() => void} [saved] */
export function editCard(contacts, saved) {
  const { page, sdk, store } = contacts;
  page.navigation.whenLoaded(sdk.contacts.card(store.people.me.id), (card) => cardForm(contacts, card, saved));
}

/** @param {Contacts} contacts @param {Card} card the user's own @param {() => void} [saved] */
function cardForm({ ui, sdk }, { profile, settings, defaults }, saved) {
  const { t } = ui;
  if (!profile || !settings || !defaults) return;

  const controls = cardControls(t, { profile, settings, defaults });
  const before = new Map(Object.values(controls).map((control) => [control, control.value]));

  formDialog(ui, {
    title: t('card.own'),
    fields: [
      profile.handle && h('p', { class: 'field' }, t('list.from', { name: t('card.handle'), text: profile.handle })),
      h(
        'div',
        { class: 'field-pair' },
        field(t('card.gender'), controls.gender),
        field(t('card.birthday'), controls.birthday),
      ),
      field(t('card.location'), controls.location),
      field(t('card.email'), controls.email),
      field(t('privacy.visibility'), controls.visibility),
      field(t('privacy.adding'), controls.adding),
      h('p', { class: 'hint' }, t('privacy.hint')),
    ],
    button: t('save'),
    async submit() {
      // Another device or the back end can have changed the other fields meanwhile.
      const changed = Object.entries(controls).filter(([, control]) => control.value !== before.get(control));
      const changes = changed.map(([name, { value }]) => [name, name === 'gender' ? Number(value) : value.trim()]);
      if (changes.length) await sdk.contacts.setCard(Object.fromEntries(changes));
      return saved;
    },
  });
}

/**
 * The inputs, by the name of their field in the card.
 * @param {import('../ui.js').Ui['t']} t
 * @param {{[Key in 'profile' | 'settings' | 'defaults']: NonNullable<Card[Key]>}} card
 */
function cardControls(t, { profile, settings, defaults }) {
  /** @param {'visibility' | 'adding'} name @param {string[]} values */
  const choice = (name, values) =>
    select(settings[name], [
      ['default', t('privacy.default', { value: t(`privacy.${name}.${defaults[name]}`) })],
      ...values.map((value) => /** @type {[string, string]} */ ([value, t(`privacy.${name}.${value}`)])),
    ]);

  // The back end can have stored the birthday in another form.
  const isDate = /^(?:\d{4}-\d\d-\d\d)?$/u.test(profile.birthday);
  const now = new Date();
  const today = new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString().slice(0, 10);

  return {
    gender: select(String(profile.gender), [
      ['0', t('unset')],
      ['1', t('card.gender.1')],
      ['2', t('card.gender.2')],
    ]),
    location: h('input', { type: 'text', maxlength: TEXT_LENGTH, autocomplete: 'off', value: profile.location }),
    birthday: h('input', {
      type: isDate ? 'date' : 'text',
      max: isDate && today,
      maxlength: !isDate && TEXT_LENGTH,
      autocomplete: 'bday',
      value: profile.birthday,
    }),
    email: h('input', {
      type: 'text',
      inputmode: 'email',
      maxlength: EMAIL_LENGTH,
      autocomplete: 'email',
      value: profile.email,
    }),
    visibility: choice('visibility', ['everybody', 'friends', 'nobody']),
    adding: choice('adding', ['anybody', 'consent', 'nobody']),
  };
}
