/** The volatile functions of PostgreSQL and its extensions that need no replacement, by the reason. Each word is a pattern for a whole name. */
export const REVIEWED: Readonly<Record<string, string>> = {
  'The gate seeds them in each connection.': 'random random_normal',
  'They are triggers, or read and change only the data of the database.': `RI_FKey_\\w+ suppress_redundant_updates_trigger tsvector_update_trigger(_column)?
    unique_key_recheck autoinc insert_username lo_manage check_(foreign|primary)_key triggered_change_notification
    nextval currval lastval setval pg_sequence_last_value pg_get_sequence_data currtid2? pg_nextoid
    lo_(close|creat|create|from_bytea|get|lseek|lseek64|open|put|tell|tell64|truncate|truncate64|unlink) loread lowrite
    (cursor|query)_to_xml\\w* ts_rewrite ts_stat xslt_process dblink_(build_sql_\\w+|get_pkey)
    pg_partition_(ancestors|tree) pg_extension_config_dump pg_(clear|restore)_(attribute|relation)_stats amvalidate plpgsql_validator`,
  'They copy between the database and a file that the program names, as COPY does.': 'lo_(import|export)',
  'They concern the state of their connection.':
    'current_query dblink_current_query isn_weak set_limit pg_stat_clear_snapshot pg_stat_force_next_flush',
  'The gate decides the order of transactions, locks and notifications.': `pg_(try_)?advisory_\\w+ pg_notify pg_notification_queue_usage
    pg_export_snapshot pg_get_multixact_members pg_xact_status txid_status`,
  'They read or change pages of tables and indexes, which no background process touches.': `pg_(database|indexes|relation|table|tablespace|total_relation)_size
    brin_\\w+ gin_\\w+ gist_page_\\w+ hash_\\w+ bt_\\w+ heap_\\w+ verify_heapam fsm_page_contents get_raw_page page_(checksum|header) tuple_data_split
    pg_freespace pg_prewarm pg_check_(frozen|visible) pg_truncate_visibility_map pg_visibility\\w* pg_relpages pgstat(gin|hash)?index pgstattuple(_approx)?`,
  'They read or change the log, whose writers the gate has stopped.': `pg_current_wal_\\w*lsn pg_last_wal_\\w+_lsn pg_is_in_recovery pg_promote pg_switch_wal
    pg_backup_(start|stop) pg_(start|stop)_backup pg_is_in_backup pg_create_restore_point pg_log_standby_snapshot pg_logical_emit_message
    pg_wal_replay_(pause|resume) pg_is_wal_replay_paused pg_get_wal_replay_pause_state
    pg_(copy|create)_(logical|physical)_replication_slot pg_drop_replication_slot pg_replication_slot_advance pg_sync_replication_slots
    pg_get_replication_slots pg_logical_slot_\\w+ pg_replication_origin_\\w+ pg_show_replication_origin_status`,
  'They have no rows, because no process streams the log or subscribes.':
    'pg_stat_get_(wal_receiver|wal_senders|subscription|subscription_stats|replication_slot)',
  'The statistics of tables and functions are switched off, and only clients open connections.': `pg_stat_reset\\w* pg_stat_have_stats pg_stat_get_db_numbackends
    pg_stat_get_(xact_\\w+|function_\\w+|tuples_\\w+|blocks_\\w+|(live|dead)_tuples|numscans|lastscan|\\w+_since_\\w+|(last_|total_)?(auto)?(vacuum|analyze)_(count|time))`,
  'They are constant for an installation.': `pg_(database_)?collation_actual_version pg_import_system_collations pg_control_init pg_get_wait_events
    pg_get_wal_resource_managers pg_jit_available fips_mode pg_reload_conf pg_rotate_logfile(_old)?`,
  'The real connection is a unix socket without encryption.': 'inet_(client|server)_(addr|port) ssl_\\w+',
  'They fail outside of an upgrade or initdb.': 'binary_upgrade_\\w+ pg_stop_making_pinned_objects',
  'They fail without a server or a connection, and these are refused.':
    'postgres_fdw_(disconnect|disconnect_all|get_connections)',
}
