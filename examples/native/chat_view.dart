// The chat in a Flutter app. See docs/phone-apps.md. Keep it in a `State`, show its `widget`, and `dispose` it.
import 'dart:convert';

import 'package:file_selector/file_selector.dart';
import 'package:flutter/widgets.dart';
import 'package:permission_handler/permission_handler.dart' show Permission, PermissionListActions, PermissionStatus;
import 'package:url_launcher/url_launcher.dart';
import 'package:webview_flutter/webview_flutter.dart';
import 'package:webview_flutter_android/webview_flutter_android.dart';
import 'package:webview_flutter_wkwebview/webview_flutter_wkwebview.dart';

/// The permission of the system for each resource that the page may ask for.
final _permissions = {
  WebViewPermissionResourceType.microphone: Permission.microphone,
  WebViewPermissionResourceType.camera: Permission.camera,
};

class ChatView {
  ChatView(String node, {required this.getToken, required this.onEvent, bool isAppBound = false})
    : _pageUrl = Uri.parse('${node.replaceFirst(RegExp(r'/+$'), '')}/embed') {
    _lifecycle = AppLifecycleListener(onStateChange: (state) => _sendVisible());
    _webView = WebViewController.fromPlatformCreationParams(_settings(isAppBound), onPermissionRequest: _askFor);
    _load();
  }

  final Uri _pageUrl;
  final Future<String> Function() getToken;
  final void Function(String name, dynamic detail) onEvent;
  final _values = <String, Object?>{
    'functions': ['getToken'],
  };
  final _waiting = <Map<String, Object?>>[];
  late final AppLifecycleListener _lifecycle;
  late final WebViewController _webView;
  var _isLoaded = false;
  var _lastId = 0;
  var _isShown = true;

  late final Widget widget = WebViewWidget(controller: _webView);

  void dispose() => _lifecycle.dispose();

  /// Set it to false while another screen covers the chat.
  set isShown(bool value) {
    _isShown = value;
    _sendVisible();
  }

  void setValue(String name, Object? value) {
    _values[name] = value;
    _send({
      'type': 'set',
      'values': {name: value},
    });
  }

  /// Returns the `id` that the event "result" will have.
  int call(String method, [List<Object> args = const []]) {
    final message = {'type': 'call', 'id': ++_lastId, 'method': method, 'args': args};
    if (_isLoaded) {
      _send(message);
    } else {
      _waiting.add(message);
    }
    return _lastId;
  }

  PlatformWebViewControllerCreationParams _settings(bool isAppBound) {
    if (WebViewPlatform.instance is! WebKitWebViewPlatform) return const PlatformWebViewControllerCreationParams();

    return WebKitWebViewControllerCreationParams(
      allowsInlineMediaPlayback: true,
      mediaTypesRequiringUserAction: const {},
      limitsNavigationsToAppBoundDomains: isAppBound,
    );
  }

  Future<void> _load() async {
    final platform = _webView.platform;
    if (platform is AndroidWebViewController) {
      await platform.setMediaPlaybackRequiresUserGesture(false);
      await platform.setOnShowFileSelector(_chooseFiles);
    }

    await _webView.setJavaScriptMode(JavaScriptMode.unrestricted);
    await _webView.setNavigationDelegate(NavigationDelegate(onNavigationRequest: _allowOnlyPage));
    await _webView.addJavaScriptChannel('HongyanHost', onMessageReceived: (sent) => _receive(jsonDecode(sent.message)));
    await _webView.loadRequest(_pageUrl);
  }

  /// The plugin does not say who sends a message or asks for the camera, so nothing else may load. The page reports
  /// links as events.
  NavigationDecision _allowOnlyPage(NavigationRequest request) {
    final isPage = request.isMainFrame && request.url == '$_pageUrl';
    return isPage ? NavigationDecision.navigate : NavigationDecision.prevent;
  }

  Future<List<String>> _chooseFiles(FileSelectorParams params) async {
    final files = await openFiles();
    return [for (final file in files) '${Uri.file(file.path)}'];
  }

  Future<void> _askFor(WebViewPermissionRequest request) async {
    if (!request.types.every(_permissions.containsKey)) return request.deny();

    final needed = [for (final type in request.types) _permissions[type]!];
    final statuses = await needed.request();
    final isGranted = needed.every((permission) => statuses[permission] == PermissionStatus.granted);
    await (isGranted ? request.grant() : request.deny());
  }

  void _sendVisible() {
    final state = WidgetsBinding.instance.lifecycleState;
    final isInBackground = state == AppLifecycleState.hidden || state == AppLifecycleState.paused;
    setValue('visible', _isShown && !isInBackground);
  }

  void _send(Map<String, Object?> message) {
    if (!_isLoaded) return;

    // The second encoding makes a string literal, so that no text of a user can become code.
    final text = jsonEncode({'v': 1, ...message});
    _webView.runJavaScript('window.hongyan?.receive?.(${jsonEncode(text)})');
  }

  Future<void> _receive(Map<String, dynamic> message) async {
    switch (message['name'] ?? message['type']) {
      case 'call' when message['type'] == 'call': // not the event of that name
        await _answer(message['id']);
      case 'loaded':
        _isLoaded = true;
        _send({'type': 'set', 'values': _values});
        _waiting.forEach(_send);
        _waiting.clear();
      case 'link' || 'download':
        await _openOutside(Uri.parse(message['detail']['url']));
      case final name:
        onEvent(name, message['detail'] ?? message); // also each "result"
    }
  }

  Future<void> _answer(Object id) async {
    try {
      _send({'type': 'result', 'id': id, 'value': await getToken()});
    } catch (error) {
      final failure = {'code': 'failed', 'message': '$error'};
      _send({'type': 'result', 'id': id, 'error': failure});
    }
  }

  Future<void> _openOutside(Uri url) async {
    if (!['http', 'https', 'mailto', 'tel'].contains(url.scheme)) return;
    await launchUrl(url, mode: LaunchMode.externalApplication);
  }
}
