<script setup>
import { Hongyan } from 'hongyan';
import { computed, onUnmounted, reactive, ref } from 'vue';

const PRIVATE = 1;
const { url, token, peer } = defineProps({ url: String, token: String, peer: String });

// Keep the client out of `ref` and `reactive`: their proxies cannot reach its private fields.
const client = new Hongyan({ url });
const status = ref('');
const text = ref('');
// History and events can overlap, and messages can arrive late.
const byId = reactive(new Map());
const messages = computed(() => [...byId.values()].sort((a, b) => (a.id < b.id ? -1 : 1)));

function add(message) {
  const { kind, target, type, recalled } = message;
  if (kind === PRIVATE && target === peer && type === 'RC:TxtMsg' && !recalled) byId.set(message.id, message);
}

function report(error) {
  status.value = error.message;
}

function send() {
  client.send({ kind: PRIVATE, target: peer, type: 'RC:TxtMsg', content: { content: text.value } }).then(add, report);
  text.value = '';
}

client.addEventListener('state', ({ detail }) => (status.value = detail.error?.message ?? detail.state));
client.addEventListener('message', ({ detail }) => add(detail));
client.addEventListener('sent', ({ detail }) => add(detail));
client.addEventListener('recall', ({ detail }) => byId.delete(detail.id));
client.connect(token).then(() => client.history(PRIVATE, peer)).then((page) => page.messages.forEach(add), report);
onUnmounted(() => client.disconnect({ keepUnsent: true }));
</script>

<template>
  <p role="status">{{ status }}</p>
  <ul>
    <li v-for="message in messages" :key="message.id">{{ message.from }}: {{ message.content.content }}</li>
  </ul>
  <form @submit.prevent="send">
    <label>Message <input v-model="text" name="text" required autocomplete="off"></label>
    <button>Send</button>
  </form>
</template>
