// Push for chat_view.dart. See docs/phone-apps.md. Call it once, after `Firebase.initializeApp` and the first frame.
import 'package:firebase_messaging/firebase_messaging.dart';
import 'package:flutter/foundation.dart';
import 'package:flutter/material.dart';

import 'chat_view.dart';

Future<void> enableChatPush(
  ChatView chat, {
  required ScaffoldMessengerState messenger,
  required VoidCallback showChat,
  void Function(Object error) onError = _logError,
}) async {
  bool isForChat(RemoteMessage message) => message.data.containsKey('user') && message.data.containsKey('tag');

  void openTapped(RemoteMessage? message) {
    if (message == null || !isForChat(message)) return;

    showChat();
    chat.call('openNotification', [message.data]);
  }

  // FCM itself shows notifications only while the app is in the background.
  void showInApp(RemoteMessage message) {
    final content = message.notification;
    if (content == null || !isForChat(message) || message.data.containsKey('withdrawn')) return;

    final action = SnackBarAction(label: 'Open', onPressed: () => openTapped(message));
    final text = Text('${content.title}: ${content.body}');
    messenger
      ..clearSnackBars()
      ..showSnackBar(SnackBar(content: text, action: action, persist: false));
  }

  final messaging = FirebaseMessaging.instance;
  FirebaseMessaging.onMessage.listen(showInApp);
  FirebaseMessaging.onMessageOpenedApp.listen(openTapped);
  messaging.onRegistered.listen((id) => chat.setValue('push', {'service': 'fcm', 'token': id}));
  openTapped(await messaging.getInitialMessage());

  await messaging.requestPermission();
  if (defaultTargetPlatform == TargetPlatform.iOS) await _waitForApns(messaging);

  // The first attempt can lack a network, so each return to the app makes another.
  void register() => messaging.register().catchError(onError);
  AppLifecycleListener(onResume: register);
  register();
}

void _logError(Object error) => debugPrint('The chat gets no notifications: $error');

/// FCM cannot register until APNs has answered. Without a network, this waits until there is one.
Future<void> _waitForApns(FirebaseMessaging messaging) async {
  while (await messaging.getAPNSToken() == null) {
    await Future<void>.delayed(const Duration(seconds: 1));
  }
}
