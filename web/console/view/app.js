/**
 * The key, the secret and the settings of an app.
 */

import { fill, h } from '../../view/dom.js';
import { DAY, hasText, HOUR, t, term } from '../language.js';
import { changedSettings, settingText } from '../model/settings.js';
import { keepingChanges, markSaved } from '../parts/changes.js';
import { written } from '../parts/content.js';
import { ask, operation, reportReach, toast } from '../parts/dialog.js';
import { button, checkbox, choice, durations, field, form, textArea } from '../parts/form.js';
import { actions, card, code, facts, hint, note, phrase, table } from '../parts/layout.js';
import { appFrame, tellSecret } from './app-frame.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Setting} Setting */
/** @typedef {import('../types.js').Values} Values */

/** @param {View} view */
export async function appView(view) {
  const { key, isStored, settings, warnings = [], lacksRelay } = await view.call('apps.show');
  const editor = h('div', {}, settingsForm(view, settings));

  async function showSecret() {
    tellSecret(view.appName, key, (await view.call('apps.secrets')).secret);
  }
  async function showHidden() {
    const shown = (await view.call('apps.secrets')).settings;
    const revealed = shown.map((setting) => ({ ...setting, isHidden: false }));
    keepingChanges(editor, () => fill(editor, settingsForm(view, revealed)));
  }

  const rotate = operation(view, 'apps.rotate', {
    target: view.appName,
    fields: () =>
      choice(t('apps.rotate.overlap'), 'overlap', [...durations(7 * DAY, DAY, HOUR), ['0', t('apps.rotate.now')]]),
    request: ({ overlap }) => ({ overlap: Number(overlap) }),
    done: ({ secret, unreachable }) => tellSecret(view.appName, key, secret, unreachable),
    isDanger: true,
  });

  const maySee = view.may('apps.secrets');
  const credentials = card(
    t('app.credentials'),
    facts([
      [t('app.key'), code(key)],
      [t('app.secret'), t('hidden')],
    ]),
    actions(maySee && button(t('secret.show'), showSecret), maySee && button(t('settings.show'), showHidden), rotate),
    maySee && hint(t('audited')),
  );

  return appFrame(
    view,
    !isStored && view.may('apps.set') && note('plain', t('app.unstored')),
    lacksRelay && note('bad', t('settings.no-relay')),
    warnings.length > 0 && warningsNote(warnings),
    credentials,
    editor,
  );
}

/** @param {string[]} warnings in the words of the node */
function warningsNote(warnings) {
  const details = warnings.map((warning) => h('p', { class: 'detail', lang: 'en' }, warning));
  return note('warn', t('settings.warnings'), details);
}

/**
 * The card of the form in which a setting appears: mostly the part of its name before the dot.
 * @param {Setting} setting
 */
function sectionOf({ name }) {
  if (['policy', 'reports', 'masks', 'link_previews'].includes(name)) return 'rules';
  return name.includes('.') ? name.split('.')[0] : 'general';
}

/** @param {View} view @param {Setting[]} settings */
function settingsForm(view, settings) {
  const sections = [...new Set(settings.map(sectionOf))].map((section) => {
    const fields = settings.filter((setting) => sectionOf(setting) === section).map(settingField);
    const explanation = hasText(`section.${section}.help`) && hint(t(`section.${section}.help`));
    return card(term('section', section), explanation, h('div', { class: 'columns' }, fields));
  });
  if (!view.may('apps.set')) return h('div', { class: 'stack' }, sections);
  const element = form({
    fields: sections,
    label: t('save'),
    submit: (texts) => confirmChanges(view, element, settings, texts),
  });
  element.className = 'settings';
  return element;
}

/** @param {Setting} setting */
function settingField(setting) {
  const { name, type, isHidden, isEditable, choices = [] } = setting;
  const label = term('setting', name);
  const value = settingText(setting);
  const help = hasText(`setting.${name}.help`) ? `${name} · ${t(`setting.${name}.help`)}` : name;
  const props = { help, disabled: !isEditable, placeholder: isHidden && t('settings.hidden') };

  switch (type) {
    case 'flag':
      return checkbox(label, name, { ...props, checked: value !== '' });
    case 'choice':
      return choice(
        label,
        name,
        choices.map((option) => [option, term('choice', option)]),
        { ...props, value },
      );
    case 'number':
      return field(label, name, { ...props, value, type: 'number', step: 'any' });
    case 'count':
      return field(label, name, { ...props, value, type: 'number', min: 0 });
    case 'list':
    case 'table':
      return textArea(label, name, { ...props, value, rows: 2 });
    default:
      return field(label, name, { ...props, value });
  }
}

/** A value as its field shows it. @param {Setting} setting @param {string} text */
function shownValue({ type }, text) {
  if (type === 'flag') return term('choice', text ? 'on' : 'off');
  if (type === 'choice') return term('choice', text);
  return written(text) || t('settings.empty');
}

/** @param {Setting[]} changed @param {Values} texts */
function changeTable(changed, texts) {
  const rows = changed.map((setting) => [
    term('setting', setting.name),
    setting.isHidden ? t('hidden') : shownValue(setting, settingText(setting)),
    shownValue(setting, texts[setting.name] ?? ''),
  ]);
  return table([t('settings.name'), t('settings.old'), t('settings.new')], rows);
}

/** @param {View} view @param {HTMLElement} editor @param {Setting[]} all @param {Values} texts */
function confirmChanges(view, editor, all, texts) {
  const settings = changedSettings(all, texts);
  const changed = all.filter(({ name }) => Object.hasOwn(settings, name));
  if (changed.length === 0) {
    markSaved(editor);
    toast(t('settings.unchanged'));
    return;
  }

  async function submit() {
    reportReach('unconfirmed')(await view.call('apps.set', { settings }), t('settings.saved'));
    markSaved(editor);
    view.refresh();
  }

  const isDanger = settings.disabled === true;
  const fields = [changeTable(changed, texts), isDanger && note('bad', t('setting.disabled.help'))];
  ask(phrase('settings.title', view.appName), t('settings.changed'), {
    fields,
    label: t('save'),
    submit,
    isDanger,
  });
}
