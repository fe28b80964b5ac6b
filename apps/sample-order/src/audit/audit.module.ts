import { Module } from '@nestjs/common';
import { ScheduleModule } from '@nestjs/schedule';
import { AuditService } from './audit.service.js';

@Module({ imports: [ScheduleModule.forRoot()], providers: [AuditService], exports: [AuditService] })
export class AuditModule {}
