import { theme, type ThemeConfig } from 'antd';

export type ThemeName = 'light' | 'dark';

const common = { borderRadius: 6, fontFamily: 'var(--font)', motion: !matchMedia('(prefers-reduced-motion: reduce)').matches };
const components = { Button: { primaryShadow: 'none', dangerShadow: 'none', defaultShadow: 'none' }, Form: { itemMarginBottom: 16 } };
const mutedText = (color: string) => ({ colorTextDescription: color, colorTextPlaceholder: color, colorTextTertiary: color });

/** The colours of styles/base.css for Ant Design, whose default greys and blue miss the contrast of WCAG AA. */
export const themes: Record<ThemeName, ThemeConfig> = {
  light: {
    components,
    token: {
      ...common,
      ...mutedText('#5d6779'),
      colorPrimary: '#3f4bd6',
      colorPrimaryHover: '#535fe0',
      colorInfo: '#3f4bd6',
      colorError: '#c22b32',
      colorErrorHover: '#d03a41',
      colorText: '#1a2133',
      colorBgMask: '#141a2b33',
      colorBorder: '#d3d8e2',
    },
  },
  dark: {
    algorithm: theme.darkAlgorithm,
    components: { ...components, Button: { ...components.Button, primaryColor: '#0e121b', dangerColor: '#0e121b' } },
    token: {
      ...common,
      ...mutedText('#9aa5ba'),
      colorPrimary: '#a3b0ff',
      colorInfo: '#a3b0ff',
      colorError: '#ff9094',
      colorText: '#e4e8f1',
      colorBorder: '#364057',
      colorBgContainer: '#161c29',
      colorBgElevated: '#1b2232',
    },
  },
};
