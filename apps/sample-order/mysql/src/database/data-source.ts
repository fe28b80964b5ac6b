// The data source of TypeORM's command line, which `npm run migration` uses.
import { ConfigModule } from '@nestjs/config';
import { parseEnvFile, settings } from '../settings.js';
import { dataSourceOptions } from './database.options.js';
import { createDataSource } from './open-data-source.js';

// This adds the variables of `.env` to the environment.
await ConfigModule.forRoot({ parser: parseEnvFile });

export default await createDataSource(dataSourceOptions(settings().DATABASE_URL));
