/**
 * Push and a badge for the chat in an Expo app. See docs/phone-apps.md.
 *
 * The app passes Expo's modules in, so that an app without them can still bundle the chat.
 */

import { useEffect, useRef, useState } from 'react';
import { AppState, Platform } from 'react-native';
import { readNotification } from '../push/notification.js';

/**
 * @typedef {{remove(): void}} Subscription
 * @typedef {{actionIdentifier: string}} Response
 * @typedef {Record<'shouldShowBanner' | 'shouldShowList' | 'shouldPlaySound' | 'shouldSetBadge', boolean>} Behavior
 * @typedef {{service: 'apns' | 'fcm', token: string, sandbox?: boolean}} Device
 *
 * @typedef {object} ExpoNotifications what is used of `expo-notifications`
 * @property {string} DEFAULT_ACTION_IDENTIFIER
 * @property {{NONE: number, DEFAULT: number, HIGH: number}} AndroidImportance
 * @property {(id: string) => Promise<{importance: number} | null>} getNotificationChannelAsync
 * @property {(id: string, channel: {name: string, importance: number}) => Promise<unknown>} setNotificationChannelAsync
 * @property {() => Promise<unknown>} requestPermissionsAsync
 * @property {() => Promise<{data: string}>} getDevicePushTokenAsync
 * @property {(listener: (token: {data: string}) => void) => Subscription} addPushTokenListener
 * @property {(handler: {handleNotification(notification: any): Promise<Behavior>}) => void} setNotificationHandler
 * @property {() => Response | null} getLastNotificationResponse
 * @property {() => void} clearLastNotificationResponse
 * @property {(listener: (response: Response) => void) => Subscription} addNotificationResponseReceivedListener
 * @property {(count: number) => Promise<unknown>} setBadgeCountAsync
 *
 * @typedef {object} ExpoApplication what is used of `expo-application`
 * @property {{SIMULATOR: number}} ApplicationReleaseType
 * @property {() => Promise<number>} getIosApplicationReleaseTypeAsync
 * @property {() => Promise<string | null>} getIosPushNotificationServiceEnvironmentAsync
 *
 * @typedef {object} Options those of the first render count
 * @property {string} [channelName] Android shows it in the app's settings. Default: `Chat`
 * @property {(notification: any) => Promise<Behavior>} [handleNotification] for the app's other notifications
 * @property {(error: unknown) => void} [onError] Default: `console.warn`
 */

/** `defaultChannel` in app.json must have the same value. */
const CHANNEL_ID = 'default';
const SHOWN = { shouldShowBanner: true, shouldShowList: true, shouldPlaySound: true, shouldSetBadge: true };
const HIDDEN = { shouldShowBanner: false, shouldShowList: false, shouldPlaySound: false, shouldSetBadge: false };

/**
 * In the foreground on Android, Expo uses a channel of its own. This applies the user's settings of the chat's channel.
 * @param {ExpoNotifications} Notifications
 */
async function behaviorOfMessages(Notifications) {
  if (Platform.OS !== 'android') return SHOWN;

  const { NONE, DEFAULT } = Notifications.AndroidImportance;
  const channel = await Notifications.getNotificationChannelAsync(CHANNEL_ID);
  if (!channel || channel.importance >= DEFAULT) return SHOWN;
  return { ...HIDDEN, shouldShowList: channel.importance !== NONE };
}

/**
 * How a notification is shown while the app is in the foreground.
 * @param {ExpoNotifications} Notifications @param {unknown} payload @param {Options} options
 */
async function behaviorFor(Notifications, payload, { handleNotification }) {
  const notification = readNotification(payload);
  if (!notification) return handleNotification?.(payload) ?? HIDDEN;
  if (!notification.withdrawn) return behaviorOfMessages(Notifications);

  // The note about a recall silently replaces the recalled text in the list.
  return { ...HIDDEN, shouldShowList: notification.withdrawn === 'recalled', shouldSetBadge: true };
}

/** @param {ExpoNotifications} Notifications @param {Options} options */
async function askForPermission(Notifications, { channelName = 'Chat' }) {
  // Android 13 asks the user only if the app has a channel.
  if (Platform.OS === 'android') {
    const importance = Notifications.AndroidImportance.HIGH;
    await Notifications.setNotificationChannelAsync(CHANNEL_ID, { name: channelName, importance });
  }
  await Notifications.requestPermissionsAsync();
}

/** @param {ExpoApplication} Application @param {string} token @returns {Promise<Device>} */
async function deviceOf(Application, token) {
  if (Platform.OS !== 'ios') return { service: 'fcm', token };

  // The provisioning profile decides, not `__DEV__`. A simulator has no profile, and always uses the sandbox.
  const environment = await Application.getIosPushNotificationServiceEnvironmentAsync();
  const releaseType = await Application.getIosApplicationReleaseTypeAsync();
  const sandbox = environment === 'development' || releaseType === Application.ApplicationReleaseType.SIMULATOR;
  return { service: 'apns', token, sandbox };
}

/**
 * The device is registered even without permission, because the user can give that later in the settings.
 * @param {ExpoNotifications} Notifications @param {ExpoApplication} Application @param {Options} options
 */
function useDevice(Notifications, Application, options) {
  const [device, setDevice] = useState(/** @type {Device | null} */ (null));

  useEffect(() => {
    const { onError = console.warn } = options;
    const takeToken = (/** @type {{data: string}} */ { data }) => deviceOf(Application, data).then(setDevice, onError);
    const fetchToken = () => Notifications.getDevicePushTokenAsync().then(takeToken, onError);
    askForPermission(Notifications, options).catch(onError).then(fetchToken);

    const tokens = Notifications.addPushTokenListener(takeToken);
    // A start without a network may get no token.
    const states = AppState.addEventListener('change', (state) => state === 'active' && fetchToken());
    return () => {
      tokens.remove();
      states.remove();
    };
  }, [Notifications, Application, options]);

  return device;
}

/**
 * The tap that no chat has opened yet. Expo's `useLastNotificationResponse` would drop a second tap for the same
 * conversation, because its notifications have the same identifier.
 * @param {ExpoNotifications} Notifications
 */
function useTap(Notifications) {
  const [notification, setNotification] = useState(/** @type {object | null} */ (null));

  useEffect(() => {
    const take = (/** @type {Response | null} */ response) => {
      const isTap = response?.actionIdentifier === Notifications.DEFAULT_ACTION_IDENTIFIER;
      if (!isTap || !readNotification(response)) return;

      Notifications.clearLastNotificationResponse();
      setNotification(response);
    };

    take(Notifications.getLastNotificationResponse());
    const subscription = Notifications.addNotificationResponseReceivedListener(take);
    return () => subscription.remove();
  }, [Notifications]);

  /** @param {object} opened */
  const onNotificationOpened = (opened) => setNotification((newest) => (newest === opened ? null : newest));
  return { notification, onNotificationOpened };
}

/**
 * Only iOS needs this. Android derives its badge from the notifications, and a count of 0 would remove all of them.
 * @param {ExpoNotifications} Notifications @param {Device | null} device @param {Options} options
 */
function useBadge(Notifications, device, { onError = console.warn }) {
  const [unread, setUnread] = useState(/** @type {{total: number} | null} */ (null));

  // The device arrives after the user has answered the request for permission, so an earlier count is set again.
  useEffect(() => {
    if (unread && Platform.OS === 'ios') Notifications.setBadgeCountAsync(unread.total).catch(onError);
  }, [Notifications, unread, device, onError]);

  return (/** @type {{total: number}} */ { total }) => setUnread({ total });
}

/**
 * Asks for permission, and returns the props that give a `Chat` push and a badge.
 * @param {ExpoNotifications} Notifications @param {ExpoApplication} Application @param {Options} [givenOptions]
 */
export function useExpoPush(Notifications, Application, givenOptions = {}) {
  const options = useRef(givenOptions).current;
  const push = useDevice(Notifications, Application, options);
  const tap = useTap(Notifications);
  const onBadge = useBadge(Notifications, push, options);

  // Without a handler, Expo shows nothing in the foreground. It is not removed, as it also serves other notifications.
  useEffect(() => {
    const handleNotification = (/** @type {unknown} */ payload) => behaviorFor(Notifications, payload, options);
    Notifications.setNotificationHandler({ handleNotification });
  }, [Notifications, options]);

  return { push, ...tap, onBadge };
}
