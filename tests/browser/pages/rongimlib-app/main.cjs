window.startChat(require('hongyan/RongIMLib.js'), require('hongyan/RongEmoji.js'), 'http://HOST');
