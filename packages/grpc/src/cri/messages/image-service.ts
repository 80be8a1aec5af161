import { bool, type Decoded, field, int64, message, method, repeated, string, stringMap, uint64 } from '../../index.ts';
import { imageSpec } from './configs.ts';

const image = message('Image', {
  id: field(1, string),
  repoTags: repeated(2, string),
  repoDigests: repeated(3, string),
  size: field(4, uint64),
  uid: field(5, message('Int64Value', { value: field(1, int64) })),
  username: field(6, string),
  pinned: field(8, bool),
});
const authConfig = message('AuthConfig', {
  username: field(1, string),
  password: field(2, string),
  serverAddress: field(4, string),
  identityToken: field(5, string),
});
const filesystem = message('FilesystemUsage', {
  fsId: field(2, message('FilesystemIdentifier', { mountpoint: field(1, string) })),
});

export const imageService = {
  name: 'runtime.v1.ImageService',
  maxResponseBytes: 32 << 20,
  methods: {
    ListImages: method('ListImages', {}, { images: repeated(1, image) }),
    ImageStatus: method(
      'ImageStatus',
      { image: field(1, imageSpec), verbose: field(2, bool) },
      { image: field(1, image), info: stringMap(2) },
    ),
    PullImage: method('PullImage', { image: field(1, imageSpec), auth: field(2, authConfig) }, {}),
    RemoveImage: method('RemoveImage', { image: field(1, imageSpec) }, {}),
    ImageFsInfo: method('ImageFsInfo', {}, { imageFilesystems: repeated(1, filesystem) }),
  },
};

export type CriImage = Decoded<typeof image>;
