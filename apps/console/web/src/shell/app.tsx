import { MoonOutlined, SunOutlined, TranslationOutlined } from '@ant-design/icons';
import { QueryClientProvider } from '@tanstack/react-query';
import { App as AntApp, ConfigProvider } from 'antd';
import enUS from 'antd/es/locale/en_US.js';
import zhCN from 'antd/es/locale/zh_CN.js';
import { useLayoutEffect, useState } from 'react';
import { createQueryClient } from '../api/queries.js';
import { LanguageContext, useI18n } from '../i18n/index.js';
import { Shell } from './shell.js';
import { type ThemeName, themes } from './themes.js';
import { usePreference } from './use-preference.js';

const locales = {
  en: { ant: enUS, name: 'English', other: 'zh-CN' },
  'zh-CN': { ant: zhCN, name: '中文', other: 'en' },
} as const;

function ThemeButton({ to, choose }: { to: ThemeName; choose: (theme: ThemeName) => void }) {
  const { t } = useI18n();
  return (
    <button type="button" onClick={() => choose(to)}>
      {to === 'dark' ? <MoonOutlined aria-hidden /> : <SunOutlined aria-hidden />}
      {t.shell[to]}
    </button>
  );
}

export function App() {
  const [queryClient] = useState(createQueryClient);
  const [language, setLanguage] = usePreference('language', ['en', 'zh-CN'], navigator.language.startsWith('zh') ? 'zh-CN' : 'en');
  const [theme, setTheme] = usePreference(
    'theme',
    ['light', 'dark'],
    matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light',
  );
  useLayoutEffect(() => {
    document.documentElement.lang = language;
    document.documentElement.dataset.theme = theme;
  }, [language, theme]);

  const { ant, other } = locales[language];
  const preferences = (
    <>
      <ThemeButton to={theme === 'dark' ? 'light' : 'dark'} choose={setTheme} />
      <button type="button" lang={other} onClick={() => setLanguage(other)}>
        <TranslationOutlined aria-hidden />
        {locales[other].name}
      </button>
    </>
  );
  return (
    <QueryClientProvider client={queryClient}>
      <LanguageContext value={language}>
        <ConfigProvider locale={ant} theme={themes[theme]} button={{ autoInsertSpace: false }}>
          <AntApp message={{ maxCount: 2, duration: 2 }}>
            <Shell preferences={preferences} />
          </AntApp>
        </ConfigProvider>
      </LanguageContext>
    </QueryClientProvider>
  );
}
