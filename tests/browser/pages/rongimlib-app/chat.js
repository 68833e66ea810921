/** The chat of all pages of this application. Each page loads RongIMLib in another way and passes it here. */

window.startChat = function (RongIMLib, RongIMEmoji, navi) {
  const { RongIMClient, ConversationType, TextMessage } = RongIMLib;
  const query = new URLSearchParams(location.search);
  document.body.insertAdjacentHTML(
    'beforeend',
    '<p id="user"></p><ul></ul><form><input name="text" aria-label="Message"></form>',
  );

  RongIMClient.init(query.get('appkey'), null, navi ? { navi } : undefined);
  RongIMClient.connect(query.get('token'), {
    onSuccess: (id) => (document.getElementById('user').textContent = id),
  });
  RongIMClient.setOnReceiveMessageListener({
    onReceived({ conversationType, targetId, senderUserId, content }) {
      let unread;
      RongIMClient.getInstance().getUnreadCount(conversationType, targetId, { onSuccess: (count) => (unread = count) });
      document.querySelector('ul').appendChild(document.createElement('li')).textContent =
        `${senderUserId}: ${content.content} (${unread} unread)`;
    },
  });
  document.forms[0].onsubmit = (event) => {
    event.preventDefault();
    const content = RongIMEmoji.symbolToEmoji(event.target.text.value);
    RongIMClient.getInstance().sendMessage(
      ConversationType.GROUP,
      Number(query.get('group')),
      new TextMessage({ content }),
      {},
    );
  };
};
