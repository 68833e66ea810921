/**
 * `hongyan/react-native-chat`: the chat as a component for React Native and Expo. See docs/phone-apps.md.
 *
 * It only connects a WebView and the platform's events to `ChatHost`, which has the logic.
 */

import { createElement, forwardRef, useEffect, useImperativeHandle, useRef, useState } from 'react';
import { ActivityIndicator, AppState, BackHandler, Linking, View } from 'react-native';
import { WebView } from 'react-native-webview';
import { ChatHost } from './chat-host.js';

export { useExpoPush } from './expo-push.js';

/**
 * @typedef {{with?: string, group?: string, discussion?: string, room?: string, system?: string}} Conversation
 * @typedef {{id: string, name?: string, portrait?: string}} User
 * @typedef {import('../message.js').Message} Message
 * @typedef {{id: string | number, label: string}} MenuEntry
 * @typedef {string | {text: string}} Words
 * @typedef {{ok: boolean, status: number, text(): Promise<string>}} FetchResponse
 *
 * @typedef {object} NativePush
 * @property {'apns' | 'fcm' | 'gateway'} service
 * @property {string} token the device's token at that service
 * @property {boolean} [sandbox] APNs: the app's provisioning profile has the environment `development`
 * @property {string} [appId]
 * @property {boolean} [preview] `false`: notifications show neither names nor text
 */

/**
 * @template T
 * @typedef {T | FetchResponse | Promise<T | FetchResponse>} Answer
 */

/**
 * @typedef {object} AppProps
 * @property {string} url the address of a node, such as `https://im.example.com`
 * @property {string | null} [token]
 * @property {(() => Answer<string | {token: string}>) | null} [getToken] is called whenever the chat needs a token
 * @property {(ids: string[]) => Answer<User[] | {users: User[]}>} [getUsers]
 * @property {(request: {text: string, language: string, message: Message}) => Answer<Words>} [getTranslation]
 * @property {(request: {url: string, language: string, message: Message}) => Answer<Words>} [getTranscript]
 * @property {(conversation: Conversation) => unknown} [prepare]
 * @property {NativePush | null} [push] registers this device. Removing it ends the registration
 * @property {object | null} [notification] the notification that the user has tapped last
 * @property {boolean} [visible] `false` while another screen covers the chat
 * @property {string | null} [offlineUser] the user whose chats are kept on the device
 * @property {{top: number, right: number, bottom: number, left: number}} [insets] the edges that system bars cover
 * @property {import('react').ReactNode} [fallback] is shown while the page cannot be loaded. Default: a spinner
 * @property {import('react-native').StyleProp<import('react-native').ViewStyle>} [style]
 * @property {import('react-native-webview').WebViewProps} [webViewProps] cannot replace the props of the bridge
 *
 * @typedef {object} LookProps the element's attributes and properties. See docs/element.md
 * @property {string} [accent] a colour, such as `#d6336c`
 * @property {'light' | 'dark' | 'auto'} [theme]
 * @property {string} [look] has no effect
 * @property {'default' | 'compact'} [layout]
 * @property {'default' | 'all'} [count]
 * @property {string} [lang]
 * @property {string | string[]} [disable]
 * @property {{message?: MenuEntry[], conversation?: MenuEntry[], composer?: MenuEntry[]}} [actions] they cause `onAction`
 * @property {string} [greeting]
 * @property {string} [chatTitle]
 * @property {string} [chatPicture]
 * @property {string} [roomTitle]
 * @property {string} [joinUrl]
 * @property {string} [label]
 * @property {Record<string, unknown>} [texts]
 * @property {{title: string, text?: string, picture?: string, link?: string}} [subject]
 *
 * @typedef {object} Listeners
 * @property {(detail: {user: string}) => void} [onReady]
 * @property {(detail: {total: number}) => void} [onUnread]
 * @property {(detail: {total: number}) => void} [onBadge] gets the same as `onUnread`, and is set by `useExpoPush`
 * @property {(message: Message) => void} [onMessage]
 * @property {(conversation: Conversation) => void} [onConversation]
 * @property {(detail: {user: string, conversation: Conversation}) => void} [onPerson]
 * @property {(detail: {id: string | number, conversation: Conversation, message?: any}) => void} [onAction]
 * @property {(detail: Conversation & {state: string, video: boolean}) => void} [onCall] the last state is `ended`
 * @property {(notification: object) => void} [onNotificationOpened] the chat has handled `notification`, so clear it
 * @property {(detail: {state: string}) => void} [onState]
 * @property {(detail: {canGoBack: boolean}) => void} [onNavigation]
 * @property {(detail: {code: string, message: string}) => void} [onError]
 * @property {(detail: {url: string}) => void} [onLink] replaces the default, which opens the link outside the app
 * @property {(detail: {url: string, name: string}) => void} [onDownload] replaces the same default for a file
 *
 * @typedef {AppProps & LookProps & Conversation & Listeners} ChatProps
 *
 * @typedef {object} ChatHandle the `ref` of a `Chat`
 * @property {(conversation: Conversation) => Promise<void>} open
 * @property {(message: string | object, conversation?: Conversation) => Promise<Message>} send
 * @property {(text: string) => Promise<void>} insert
 * @property {(link: string) => Promise<void>} join
 * @property {() => Promise<void>} logout ends push and the session, and clears what the device has stored
 * @property {() => void} login uses `token` or `getToken` again after a logout
 * @property {() => void} reload
 */

const FILL = { flex: 1 };

/** These can be replaced through `webViewProps`. */
const WEB_VIEW_DEFAULTS = {
  allowsInlineMediaPlayback: true,
  allowsFullscreenVideo: true,
  mediaPlaybackRequiresUserAction: false,
  mediaCapturePermissionGrantType: 'grantIfSameHostElsePrompt',
  automaticallyAdjustContentInsets: false,
  hideKeyboardAccessoryView: true,
  bounces: false,
};

/** @param {ChatHost} host */
function bridgeProps(host) {
  /** @type {Record<string, (event: any) => unknown>} */
  const listeners = {
    onMessage: ({ nativeEvent }) => host.receive(nativeEvent),
    onShouldStartLoadWithRequest: (request) => host.allowLoad(request),
    onLoadStart: ({ nativeEvent }) => host.navigated(nativeEvent.url),
    onOpenWindow: ({ nativeEvent }) => host.openOutside(nativeEvent.targetUrl),
    onError: ({ nativeEvent }) => host.onLoadFailed(nativeEvent.description),
    onHttpError: ({ nativeEvent }) => host.onLoadFailed(`status ${nativeEvent.statusCode}`),
    onRenderProcessGone: () => host.onLoadFailed('its process has ended'),
    onContentProcessDidTerminate: () => host.onLoadFailed('its process has ended'),
  };
  // The WebView would open all that is not in its whitelist, whatever the scheme, without asking `allowLoad`.
  return { ...listeners, source: { uri: host.pageUrl }, originWhitelist: ['*'] };
}

/** `inactive` counts as the foreground: iOS reports it while it asks for the microphone. */
function useIsInForeground() {
  const [state, setState] = useState(AppState.currentState);
  useEffect(() => {
    const subscription = AppState.addEventListener('change', setState);
    setState(AppState.currentState);
    return () => subscription.remove();
  }, []);
  return state !== 'background';
}

/** @param {ChatHost} host @param {boolean} isVisible */
function useBackButton(host, isVisible) {
  // The newest listener is asked first, so this one is added again whenever the chat's screen returns.
  useEffect(() => {
    if (!isVisible) return undefined;

    const subscription = BackHandler.addEventListener('hardwareBackPress', () => host.back());
    return () => subscription.remove();
  }, [host, isVisible]);
}

/** @param {ChatHost} host @returns {ChatHandle} */
function handleOf(host) {
  return {
    open: (conversation) => host.call('open', conversation),
    send: (message, conversation) => host.call('send', message, conversation),
    insert: (text) => host.call('insert', text),
    join: (link) => host.call('join', link),
    logout: () => host.logout(),
    login: () => host.login(),
    reload: () => host.reload(),
  };
}

/** The chat of one node. @param {ChatProps & {handleRef: import('react').ForwardedRef<ChatHandle>}} props */
function NodeChat({ url, visible = true, fallback, style, webViewProps, handleRef, ...props }) {
  const [page, setPage] = useState({ key: 0, hasFailed: false });
  const [host] = useState(
    () =>
      new ChatHost(url, {
        replaceWebView: (hasFailed) => setPage(({ key }) => ({ key: key + 1, hasFailed })),
        openOutside: (address) => Linking.openURL(address),
      }),
  );
  const isVisible = useIsInForeground() && visible;

  useEffect(() => host.update({ ...props, visible: isVisible }));
  useEffect(() => () => host.close(), [host]);
  useBackButton(host, isVisible);
  useImperativeHandle(handleRef, () => handleOf(host), [host]);

  if (page.hasFailed) {
    const content = fallback ?? createElement(ActivityIndicator, { style: FILL });
    return createElement(View, { style: [FILL, style] }, content);
  }
  return createElement(View, { style: [FILL, style] }, createElement(Page, { key: page.key, host, webViewProps }));
}

/** One WebView. @param {{host: ChatHost} & Pick<ChatProps, 'webViewProps'>} props */
function Page({ host, webViewProps }) {
  const webView = useRef(/** @type {{postMessage(text: string): void} | null} */ (null));
  useEffect(() => host.attach({ postMessage: (text) => webView.current?.postMessage(text) }), [host]);

  return createElement(WebView, { ...WEB_VIEW_DEFAULTS, ...webViewProps, ...bridgeProps(host), ref: webView });
}

/** The chat. It fills its parent. Another `url` begins a new chat. */
export const Chat = forwardRef(
  /** @param {ChatProps} props @param {import('react').ForwardedRef<ChatHandle>} ref */
  function Chat(props, ref) {
    return createElement(NodeChat, { ...props, key: props.url, handleRef: ref });
  },
);
