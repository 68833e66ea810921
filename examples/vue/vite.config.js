import vue from '@vitejs/plugin-vue';

export default {
  plugins: [vue({ template: { compilerOptions: { isCustomElement: (tag) => tag === 'hongyan-chat' } } })],
  build: { rolldownOptions: { input: ['index.html', 'element.html'] } },
};
