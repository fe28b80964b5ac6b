import { createContext, use } from 'react';
import { en } from './en.js';
import { formatsOf } from './formats.js';
import { zh } from './zh.js';

const languages = { en: { t: en, format: formatsOf('en') }, 'zh-CN': { t: zh, format: formatsOf('zh-CN') } };

export type Language = keyof typeof languages;
export const LanguageContext = createContext<Language>('en');

/** The texts and the formats of the chosen language. */
export const useI18n = () => languages[use(LanguageContext)];
