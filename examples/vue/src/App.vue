<script setup>
import { reactive, ref } from 'vue';
import Chat from './Chat.vue';

// In an application, the back end provides the token.
const login = reactive({ url: 'http://127.0.0.1:8080', token: '', peer: '' });
const submitted = ref(false);
</script>

<template>
  <Chat v-if="submitted" v-bind="login" />
  <form v-else @submit.prevent="submitted = true">
    <label>Server <input v-model="login.url" name="url" type="url" pattern="https?://.*" required></label>
    <label>Token <input v-model="login.token" name="token" required></label>
    <label>Chat with <input v-model="login.peer" name="peer" required></label>
    <button>Connect</button>
  </form>
</template>
