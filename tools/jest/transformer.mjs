// SWC's transformer, with one cache for all projects. Its own cache key contains the whole configuration of a project, although the output does not
// depend on that, so each project would compile the sources again.
import swc from '@swc/jest';

export default {
  createTransformer(swcOptions) {
    const transformer = swc.createTransformer(swcOptions);
    return {
      ...transformer,
      getCacheKey: (text, path, options) => transformer.getCacheKey(text, path, { ...options, configString: 'shared' }),
    };
  },
};
