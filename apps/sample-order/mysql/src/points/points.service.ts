import { Injectable } from '@nestjs/common';
import { InjectRepository } from '@nestjs/typeorm';
import type { Repository } from 'typeorm';
import { PointsEntryEntity } from './points-entry.entity.js';

@Injectable()
export class PointsService {
  constructor(@InjectRepository(PointsEntryEntity) private readonly entries: Repository<PointsEntryEntity>) {}

  /** Does nothing if the order already has an entry for this event. */
  async add(entry: PointsEntryEntity): Promise<void> {
    await this.entries.createQueryBuilder().insert().values(entry).orIgnore().updateEntity(false).execute();
  }

  async balance(customer: string): Promise<number> {
    return (await this.entries.sum('amount', { customer })) ?? 0;
  }
}
