/** The requests of `FakeSession` for groups (kind 3), discussions (kind 2), settings of conversations and the search for users. */

const JOINED = 1;
const LEFT = 2;
const RENAMED = 3;
const REMOVED = 4;
const INVITATIONS = 5;

export const groupRequests = {
  /** Announces a change of a discussion. */
  announce(target, type, extension) {
    const { id } = this.user;
    this.service.deliver(id, target, { type, extension, operation: id, operator: id }, { kind: 2, type: 'RC:DizNtf', counted: false });
  },

  on_groups(frame) {
    const groups = [...this.service.groups.values()].filter(({ members }) => members.has(this.user.id));
    this.answer(frame, { groups: groups.map(({ kind, id, name }) => ({ kind, target: id, name })) });
  },

  on_members(frame) {
    const { kind, target, after = '', limit = 100 } = frame;
    if (!(limit >= 1 && limit <= 1000)) return this.error(frame, 'bad_frame');
    if (!this.isMember(kind, target)) return this.error(frame, 'not_member');
    const { name, members, admin, open } = this.service.groups.get(target);
    const users = [...members].sort().filter((id) => id > after);
    const info = { total: members.size, name, ...(kind === 2 && { admin, open }) };
    this.answer(frame, { users: users.slice(0, limit), more: users.length > limit, ...info });
  },

  on_group_create(frame) {
    const { service, user } = this;
    const target = `d-${service.groups.size + 1}`;
    service.groups.set(target, { kind: 2, id: target, name: frame.name, members: new Set([user.id, ...frame.users]), muted: new Set(), admin: user.id, open: true });
    if (frame.users.length > 0) this.announce(target, JOINED, frame.users.join(','));
    this.answer(frame, { target });
  },

  on_group_add(frame) {
    const { service, user } = this;
    const { kind, target, users, name } = frame;
    if (kind === 3) {
      if (users.some((id) => id !== user.id)) return this.error(frame, 'not_allowed');
      if (!service.clientJoin) return this.error(frame, 'not_allowed', { msg: 'users cannot join or leave groups themselves (groups.client_join)' });
      if (!service.groups.has(target)) service.group(target, name);
      service.groups.get(target).members.add(user.id);
      return this.answer(frame, {});
    }
    if (!this.isMember(kind, target)) return this.error(frame, 'not_member');
    const { members, open, admin } = service.groups.get(target);
    if (!open && admin !== user.id) return this.error(frame, 'not_allowed');
    for (const id of users) members.add(id);
    this.announce(target, JOINED, users.join(','));
    this.answer(frame, {});
  },

  on_group_remove(frame) {
    const { service, user } = this;
    const { kind, target, users } = frame;
    if (!this.isMember(kind, target)) return this.error(frame, 'not_member');
    const group = service.groups.get(target);
    const leaves = users.length === 1 && users[0] === user.id;
    if (kind === 3 ? !(leaves && service.clientJoin) : !(leaves || group.admin === user.id)) return this.error(frame, 'not_allowed');
    if (kind === 2) this.announce(target, leaves ? LEFT : REMOVED, leaves ? '' : users.join(','));
    for (const id of users) group.members.delete(id);
    if (!group.members.has(group.admin)) [group.admin] = group.members;
    this.answer(frame, {});
  },

  on_group_set(frame) {
    const { kind, target, name, open } = frame;
    if (!this.isMember(kind, target)) return this.error(frame, 'not_member');
    const group = this.service.groups.get(target);
    if (kind === 3 || (open !== undefined && group.admin !== this.user.id)) return this.error(frame, 'not_allowed');
    if (name !== undefined) this.announce(target, RENAMED, (group.name = name));
    if (open !== undefined) this.announce(target, INVITATIONS, (group.open = open) ? '0' : '1');
    this.answer(frame, {});
  },

  settingsOf(kind, target) {
    const { dnd, pinned } = this.user.settings?.get(`${kind}/${target}`) ?? {};
    return { ...(dnd && { dnd }), ...(pinned && { pinned }) };
  },

  on_setting(frame) {
    const { user, service } = this;
    const { kind, target, dnd, pinned } = frame;
    user.settings ??= new Map();
    const changes = { ...(dnd !== undefined && { dnd }), ...(pinned !== undefined && { pinned }) };
    user.settings.set(`${kind}/${target}`, { ...user.settings.get(`${kind}/${target}`), ...changes });
    for (const session of service.sessions) if (session.user === user) session.push([{ t: 'setting', kind, target, ...changes }]);
    this.answer(frame, {});
  },

  /** The newest unread message that mentions the user. */
  mentionIn({ kind, target, read }) {
    const { id: user, entries } = this.user;
    const mentions = ({ m }) => m?.mentioned && m.kind === kind && m.to === target && m.from !== user && !m.recalled
      && (m.content.mentionedInfo?.type === 1 || m.content.mentionedInfo?.userIdList?.includes(user));
    const found = entries.slice(read).map(({ frame }) => frame).findLast(mentions);
    return found ? { mention: found.m.id } : {};
  },

  on_readers(frame) {
    const { service, user } = this;
    const { kind, target, id } = frame;
    if (!this.isMember(kind, target)) return this.error(frame, 'not_member');
    const others = [...service.groups.get(target).members].filter((member) => member !== user.id).map((member) => service.user(member));
    if (others.length >= 3000) return this.error(frame, 'not_supported');
    const hasRead = (other) => other.entries.findIndex((entry) => entry.frame.m?.id === id) < service.conversation(other, kind, target).read;
    this.answer(frame, { users: others.filter(hasRead).map((other) => other.id), total: others.length });
  },

  on_find(frame) {
    const { service } = this;
    if (!service.search) return this.error(frame, 'not_allowed');
    const found = [...service.users.values()].filter(({ id, name }) => `${id}\n${name}`.toLowerCase().includes(frame.text.toLowerCase()));
    this.answer(frame, { users: found.slice(0, frame.limit ?? 20).map(({ id, name, portrait }) => ({ id, name, portrait })) });
  },
};
