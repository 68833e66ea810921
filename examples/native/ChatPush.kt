// Push for ChatView.kt. See docs/phone-apps.md.
package com.example.chat // replace it with your app's namespace

import android.Manifest.permission.POST_NOTIFICATIONS
import android.app.NotificationChannel
import android.app.NotificationManager
import android.app.PendingIntent
import android.content.Intent
import android.os.Build
import android.util.Log
import androidx.activity.ComponentActivity
import androidx.activity.result.contract.ActivityResultContracts.RequestPermission
import androidx.core.app.NotificationCompat
import androidx.lifecycle.Lifecycle
import androidx.lifecycle.LifecycleEventObserver
import androidx.lifecycle.lifecycleScope
import com.google.firebase.messaging.FirebaseMessaging
import com.google.firebase.messaging.FirebaseMessagingService
import com.google.firebase.messaging.RemoteMessage
import kotlinx.coroutines.flow.MutableStateFlow
import kotlinx.coroutines.flow.filterNotNull
import kotlinx.coroutines.launch
import org.json.JSONObject

private const val CHANNEL_ID = "chat"

/** The address of this device at FCM. Only the service is told of it, on another thread. */
private val registeredId = MutableStateFlow<String?>(null)

/** Call it in `onCreate` of the launcher activity. */
fun ComponentActivity.enableChatPush(
    chat: ChatView,
    showChat: () -> Unit,
    onError: (Exception) -> Unit = { Log.w("ChatPush", "The chat gets no notifications", it) },
) {
    val channel = NotificationChannel(CHANNEL_ID, "Chat", NotificationManager.IMPORTANCE_HIGH)
    getSystemService(NotificationManager::class.java).createNotificationChannel(channel)
    if (Build.VERSION.SDK_INT >= 33) {
        registerForActivityResult(RequestPermission()) {}.launch(POST_NOTIFICATIONS)
    }

    lifecycleScope.launch {
        registeredId.filterNotNull().collect { chat.set("push", JSONObject().put("service", "fcm").put("token", it)) }
    }
    // The first attempt can lack a network, so each return to the app makes another.
    lifecycle.addObserver(LifecycleEventObserver { _, event ->
        if (event == Lifecycle.Event.ON_START) {
            FirebaseMessaging.getInstance().register().addOnFailureListener { onError(it) }
        }
    })

    fun openTapped(intent: Intent) {
        val isFromRecents = (intent.flags and Intent.FLAG_ACTIVITY_LAUNCHED_FROM_HISTORY) != 0
        if (isFromRecents || !intent.hasExtra("user") || !intent.hasExtra("tag")) return

        val fields = listOf("user", "kind", "target", "id", "tag").associateWith { intent.getStringExtra(it) }
        intent.removeExtra("user") // a rotation must not open it again
        showChat()
        chat.call("openNotification", JSONObject(fields))
    }
    openTapped(intent)
    addOnNewIntentListener { openTapped(it) }
}

class ChatPushService : FirebaseMessagingService() {
    override fun onRegistered(installationId: String) {
        registeredId.value = installationId
    }

    /** FCM itself shows notifications only while the app is in the background. */
    override fun onMessageReceived(message: RemoteMessage) {
        val content = message.notification ?: return
        val tag = message.data["tag"] ?: return

        val intent = packageManager.getLaunchIntentForPackage(packageName) ?: return
        intent.addFlags(Intent.FLAG_ACTIVITY_CLEAR_TOP or Intent.FLAG_ACTIVITY_SINGLE_TOP)
        message.data.forEach { (name, value) -> intent.putExtra(name, value) }
        val flags = PendingIntent.FLAG_IMMUTABLE or PendingIntent.FLAG_UPDATE_CURRENT

        val notification = NotificationCompat.Builder(this, CHANNEL_ID)
            .setSmallIcon(android.R.drawable.stat_notify_chat)
            .setContentTitle(content.title)
            .setContentText(content.body)
            .setContentIntent(PendingIntent.getActivity(this, tag.hashCode(), intent, flags))
            .setSilent(message.data.containsKey("withdrawn"))
            .setAutoCancel(true)
            .build()
        getSystemService(NotificationManager::class.java).notify(tag, 0, notification)
    }
}
