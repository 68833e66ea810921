<script setup>
import 'hongyan/chat.js';
import { reactive, ref } from 'vue';

// In an application, the back end provides the token.
const login = reactive({ url: 'http://127.0.0.1:8080', token: '' });
const submitted = ref(false);
const unread = ref(0);
</script>

<template>
  <template v-if="submitted">
    <p role="status">{{ unread }} unread</p>
    <hongyan-chat :url="login.url" :token="login.token" @unread="unread = $event.detail.total" />
  </template>
  <form v-else @submit.prevent="submitted = true">
    <label>Server <input v-model="login.url" name="url" type="url" required></label>
    <label>Token <input v-model="login.token" name="token" required></label>
    <button>Connect</button>
  </form>
</template>
