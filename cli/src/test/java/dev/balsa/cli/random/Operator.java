package dev.balsa.cli.random;

import dev.balsa.cli.RangeDeletion;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.AlarmMember;
import dev.balsa.etcd.rpc.AlarmRequest;
import dev.balsa.etcd.rpc.AlarmResponse;
import dev.balsa.etcd.rpc.AlarmType;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.DefragmentRequest;
import dev.balsa.etcd.rpc.DefragmentResponse;
import dev.balsa.faults.workload.TextRequests;

/** Frees a full store as etcd's documentation describes. Not thread-safe. */
final class Operator {
  private static final Rpc<DefragmentRequest, DefragmentResponse> DEFRAGMENT =
      Rpc.write("etcdserverpb.Maintenance/Defragment", DefragmentResponse.getDefaultInstance());
  private static final Rpc<AlarmRequest, AlarmResponse> ALARM =
      Rpc.write("etcdserverpb.Maintenance/Alarm", AlarmResponse.getDefaultInstance());

  private Operator() {}

  /**
   * Deletes keys, compacts, defragments, disarms the alarms, and confirms that a put succeeds.
   *
   * @param all whether to delete all keys of the workload, or about half of them
   * @throws ClientException if a request fails
   */
  static void recover(EtcdClient member, boolean all) {
    long revision =
        RangeDeletion.deleteRange(
            member, Generator.prefix(all ? "" : "8").getKey(), Generator.prefix("").getRangeEnd());
    try {
      member.call(Rpc.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
    } catch (ClientException.Rejected e) {
      if (!e.reason().endsWith("has been compacted")) {
        throw e;
      }
    }
    member.call(DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    for (AlarmMember alarm :
        member.call(ALARM, AlarmRequest.getDefaultInstance()).getAlarmsList()) {
      if (alarm.getAlarm() != AlarmType.NOSPACE) {
        throw new IllegalStateException("a member raised the alarm " + alarm.getAlarm());
      }
      member.call(
          ALARM,
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarm(alarm.getAlarm())
              .build());
    }
    member.call(Rpc.PUT, TextRequests.put("recovered", Long.toString(revision)));
  }
}
