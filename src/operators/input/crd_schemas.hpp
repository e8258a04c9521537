// SPDX-License-Identifier: BSD-2-Clause
// The fields and types of the custom resources of TiDB Operator v1.6.6 and v2.0.0 and of the
// FoundationDB operator v2.33.0. tests/kubernetes/schemas.py compares them with the CRDs.
//
//   NAME:TYPE     a field, or at the top level a named type; without :TYPE it is a string
//   NAME!         a required field
//   (FIELD ...)   an object; +NAME includes the fields of an earlier type, which may be overridden
//   [TYPE  {TYPE  a list, and a map with any keys
//   *TYPE         an object, or a list of such objects
//   a|b           one of these strings
//
// The lower-case types are listed in schema.cpp. hfdb checks the ranges and choices of its own
// resource while it reads the spec, so they are not repeated here.
#pragma once

#include <string_view>

namespace ballast::operators {

inline constexpr std::string_view kCrdSchemas = R"schema(
Metadata:(annotations:{string labels:{string name namespace)
Requirement:(key! operator! values:[string)
NodeSelectorTerm:(matchExpressions:[Requirement matchFields:[Requirement)
LabelSelector:(matchExpressions:[Requirement matchLabels:{string)
PodAffinityTerm:(labelSelector:LabelSelector matchLabelKeys:[string mismatchLabelKeys:[string
  namespaceSelector:LabelSelector namespaces:[string topologyKey!)
PodAffinity:(preferredDuringSchedulingIgnoredDuringExecution:[(podAffinityTerm!:PodAffinityTerm
  weight!:int) requiredDuringSchedulingIgnoredDuringExecution:[PodAffinityTerm)
Affinity:(nodeAffinity:(
  preferredDuringSchedulingIgnoredDuringExecution:[(preference!:NodeSelectorTerm weight!:int)
  requiredDuringSchedulingIgnoredDuringExecution:(nodeSelectorTerms!:[NodeSelectorTerm))
  podAffinity:PodAffinity podAntiAffinity:PodAffinity)
KeySelector:(key! name optional:bool)
FieldSelector:(apiVersion fieldPath!)
ResourceFieldSelector:(containerName divisor:quantity resource!)
ValueFrom:(configMapKeyRef:KeySelector fieldRef:FieldSelector resourceFieldRef:ResourceFieldSelector
  secretKeyRef:KeySelector)
EnvVar:(name! value valueFrom:ValueFrom)
EnvSource:(name optional:bool)
EnvFrom:(configMapRef:EnvSource prefix secretRef:EnvSource)
Exec:(command:[string)
NameValue:(name! value!)
HttpGet:(host httpHeaders:[NameValue path port!:scalar scheme)
TcpSocket:(host port!:scalar)
Handler:(exec:Exec httpGet:HttpGet sleep:(seconds!:long) tcpSocket:TcpSocket)
Lifecycle:(postStart:Handler preStop:Handler)
Probe:(exec:Exec failureThreshold:int grpc:(port!:int service) httpGet:HttpGet
  initialDelaySeconds:int periodSeconds:int successThreshold:int tcpSocket:TcpSocket
  terminationGracePeriodSeconds:long timeoutSeconds:int)
Named:(name!)
Resources:(claims:[Named limits:{quantity requests:{quantity)
SecurityProfile:(localhostProfile type!)
WindowsOptions:(gmsaCredentialSpec gmsaCredentialSpecName hostProcess:bool runAsUserName)
SecurityContext:(allowPrivilegeEscalation:bool capabilities:(add:[string drop:[string)
  privileged:bool procMount readOnlyRootFilesystem:bool runAsGroup:long runAsNonRoot:bool
  runAsUser:long seLinuxOptions:(level role type user) seccompProfile:SecurityProfile
  windowsOptions:WindowsOptions)
VolumeMount:(mountPath! mountPropagation name! readOnly:bool subPath subPathExpr)
Container:(args:[string command:[string env:[EnvVar envFrom:[EnvFrom image imagePullPolicy
  lifecycle:Lifecycle livenessProbe:Probe name! ports:[(containerPort!:int hostIP hostPort:int name
  protocol) readinessProbe:Probe resizePolicy:[(resourceName! restartPolicy!) resources:Resources
  restartPolicy securityContext:SecurityContext startupProbe:Probe stdin:bool stdinOnce:bool
  terminationMessagePath terminationMessagePolicy tty:bool volumeDevices:[(devicePath! name!)
  volumeMounts:[VolumeMount workingDir)
AzureDiskVolume:(cachingMode diskName! diskURI! fsType kind readOnly:bool)
Reference:(name)
CephfsVolume:(monitors!:[string path readOnly:bool secretFile secretRef:Reference user)
KeyToPath:(key! mode:int path!)
CsiVolume:(driver! fsType nodePublishSecretRef:Reference readOnly:bool volumeAttributes:{string)
DownwardFile:(fieldRef:FieldSelector mode:int path! resourceFieldRef:ResourceFieldSelector)
ClaimSpec:(accessModes:[string dataSource:(apiGroup kind! name!) dataSourceRef:(apiGroup kind! name!
  namespace) resources:(limits:{quantity requests:{quantity) selector:LabelSelector storageClassName
  volumeAttributesClassName volumeMode volumeName)
FlexVolume:(driver! fsType options:{string readOnly:bool secretRef:Reference)
IscsiVolume:(chapAuthDiscovery:bool chapAuthSession:bool fsType initiatorName iqn! iscsiInterface
  lun!:int portals:[string readOnly:bool secretRef:Reference targetPortal!)
ObjectProjection:(items:[KeyToPath name optional:bool)
Sources:(clusterTrustBundle:(labelSelector:LabelSelector name optional:bool path! signerName)
  configMap:ObjectProjection downwardAPI:(items:[DownwardFile) secret:ObjectProjection
  serviceAccountToken:(audience expirationSeconds:long path!))
QuobyteVolume:(group readOnly:bool registry! tenant user volume!)
RbdVolume:(fsType image! keyring monitors!:[string pool readOnly:bool secretRef:Reference user)
ScaleIOVolume:(fsType gateway! protectionDomain readOnly:bool secretRef!:Reference sslEnabled:bool
  storageMode storagePool system! volumeName)
Volume:(awsElasticBlockStore:(fsType partition:int readOnly:bool volumeID!)
  azureDisk:AzureDiskVolume azureFile:(readOnly:bool secretName! shareName!) cephfs:CephfsVolume
  cinder:(fsType readOnly:bool secretRef:Reference volumeID!) configMap:(defaultMode:int
  items:[KeyToPath name optional:bool) csi:CsiVolume downwardAPI:(defaultMode:int
  items:[DownwardFile) emptyDir:(medium sizeLimit:quantity)
  ephemeral:(volumeClaimTemplate:(metadata:() spec!:ClaimSpec)) fc:(fsType lun:int readOnly:bool
  targetWWNs:[string wwids:[string) flexVolume:FlexVolume flocker:(datasetName datasetUUID)
  gcePersistentDisk:(fsType partition:int pdName! readOnly:bool) gitRepo:(directory repository!
  revision) glusterfs:(endpoints! path! readOnly:bool) hostPath:(path! type) iscsi:IscsiVolume name!
  nfs:(path! readOnly:bool server!) persistentVolumeClaim:(claimName! readOnly:bool)
  photonPersistentDisk:(fsType pdID!) portworxVolume:(fsType readOnly:bool volumeID!)
  projected:(defaultMode:int sources:[Sources) quobyte:QuobyteVolume rbd:RbdVolume
  scaleIO:ScaleIOVolume secret:(defaultMode:int items:[KeyToPath optional:bool secretName)
  storageos:(fsType readOnly:bool secretRef:Reference volumeName volumeNamespace)
  vsphereVolume:(fsType storagePolicyID storagePolicyName volumePath!))
DnsConfig:(nameservers:[string options:[(name value) searches:[string)
ComponentProbe:(initialDelaySeconds:count periodSeconds:positive type:tcp|command)
PodSecurityContext:(fsGroup:long fsGroupChangePolicy runAsGroup:long runAsNonRoot:bool
  runAsUser:long seLinuxOptions:(level role type user) seccompProfile:SecurityProfile
  supplementalGroups:[long sysctls:[NameValue windowsOptions:WindowsOptions)
Toleration:(effect key operator tolerationSeconds:long value)

PodOptions:(affinity:Affinity annotations:{string configUpdateStrategy dnsConfig:DnsConfig dnsPolicy
  hostNetwork:bool imagePullPolicy imagePullSecrets:[Reference labels:{string nodeSelector:{string
  podManagementPolicy podSecurityContext:PodSecurityContext priorityClassName schedulerName
  statefulSetUpdateStrategy suspendAction:(suspendStatefulSet:bool) tolerations:[Toleration
  topologySpreadConstraints:[(matchLabels:{string maxSkew:int minDomains:int nodeAffinityPolicy
  topologyKey!) version)
Component:(+PodOptions additionalContainers:[Container additionalVolumeMounts:[VolumeMount
  additionalVolumes:[Volume automountServiceAccountToken:bool claims:[Named env:[EnvVar
  envFrom:[EnvFrom image initContainers:[Container limits:{quantity readinessProbe:ComponentProbe
  requests:{quantity securityContext:SecurityContext terminationGracePeriodSeconds:long)
Discovery:(+Component livenessProbe:ComponentProbe)
Service:(annotations:{string clusterIP labels:{string loadBalancerClass loadBalancerIP
  loadBalancerSourceRanges:[string port:port portName type)
StorageVolume:(mountPath name! storageClassName storageSize! volumeAttributesClassName)
Replicated:(+Component baseImage replicas!:count serviceAccount)
Pd:(+Replicated config:any dataSubDir enableDashboardInternalProxy:bool initWaitTime:long
  maxFailoverCount:count mode:|ms mountClusterClientSecret:bool service:Service
  spareVolReplaceReplicas:count startTimeout:long startUpScriptVersion:|v1 storageClassName
  storageVolumes:[StorageVolume tlsClientSecretName volumeAttributesClassName)
PdMicroservice:(+Replicated config:any maxFailoverCount:count mountClusterClientSecret:bool
  name!:tso|scheduling service:Service startTimeout:long startUpScriptVersion:|v1 storageClassName
  storageVolumes:[StorageVolume tlsClientSecretName volumeAttributesClassName)
Pump:(+Replicated config:any setTimeZone:bool storageClassName volumeAttributesClassName)
Ticdc:(+Replicated config:any gracefulShutdownTimeout storageClassName storageVolumes:[StorageVolume
  tlsClientSecretNames:[string volumeAttributesClassName)
ScalePolicy:(scaleInParallelism:int scaleOutParallelism:int)
Tidb:(+Replicated arguments:[string binlogEnabled:bool bootstrapSQLConfigMapName config:any
  customizedStartupProbe:(args:[string binaryName! failureThreshold:int image!
  initialDelaySeconds:int periodSeconds:int successThreshold:int timeoutSeconds:int)
  initializer:(createPassword:bool) lifecycle:Lifecycle maxFailoverCount:count plugins:[string
  scalePolicy:ScalePolicy separateSlowLog:bool service:(+Service additionalPorts:[(appProtocol name
  nodePort:int port!:int protocol targetPort:scalar) exposeStatus:bool externalTrafficPolicy
  mysqlNodePort:long statusNodePort:long) slowLogTailer:(claims:[Named image imagePullPolicy
  limits:{quantity requests:{quantity securityContext:SecurityContext) slowLogVolumeName
  storageClassName storageVolumes:[StorageVolume tlsClient:(disableClientAuthn:bool enabled:bool
  skipInternalClientCA:bool) tokenBasedAuthEnabled:bool volumeAttributesClassName)
Initializer:(claims:[Named limits:{quantity requests:{quantity securityContext:SecurityContext)
Tiflash:(+Replicated config:(config:any proxy:any) failover:(recoverByUID) initializer:Initializer
  logTailer:Initializer maxFailoverCount:count privileged:bool recoverFailover:bool
  scalePolicy:ScalePolicy storageClaims!:[(resources:Resources storageClassName
  volumeAttributesClassName))
Tikv:(+Replicated config:any dataSubDir enableNamedStatusPort:bool evictLeaderTimeout
  failover:(recoverByUID) logTailer:Initializer maxFailoverCount:count mountClusterClientSecret:bool
  privileged:bool raftLogVolumeName recoverFailover:bool rocksDBLogVolumeName
  scalePolicy:ScalePolicy separateRaftLog:bool separateRocksDBLog:bool spareVolReplaceReplicas:count
  storageClassName storageVolumes:[StorageVolume storeLabels:[string volumeAttributesClassName
  waitLeaderTransferBackTimeout)
Tiproxy:(+Replicated certLayout config:any sslEnableTiDB:bool storageClassName
  storageVolumes:[StorageVolume tlsClientSecretName volumeAttributesClassName)
TidbCluster:(+PodOptions acrossK8s:bool cluster:(clusterDomain name! namespace) clusterDomain
  discovery:Discovery enableDynamicConfiguration:bool enablePVCReplace:bool enablePVReclaim:bool
  helper:(image imagePullPolicy) paused:bool pd:Pd pdAddresses:[string pdms:[PdMicroservice
  preferIPv6:bool pump:Pump pvReclaimPolicy recoveryMode:bool serviceAccount services:[(name type)
  startScriptV2FeatureFlags:[string startScriptVersion:|v1|v2 ticdc:Ticdc tidb:Tidb tiflash:Tiflash
  tikv:Tikv timezone tiproxy:Tiproxy tlsCluster:(enableDiscoveryMTLS:bool enabled:bool))

FdbMetadata:(annotations:{string finalizers:[string labels:{string name namespace)
FdbContainerOverrides:(enableLivenessProbe:bool enableReadinessProbe:bool enableTls:bool
  imageConfigs:[(baseImage tag tagSuffix version) peerVerificationRules)
FdbResources:(claims:[(name! request) limits:{quantity requests:{quantity)
FdbVolumeMount:(+VolumeMount recursiveReadOnly)
FdbContainer:(+Container env:[(name! value valueFrom:(+ValueFrom fileKeyRef:(key! optional:bool
  path! volumeName!))) lifecycle:(postStart:Handler preStop:Handler stopSignal)
  resources:FdbResources restartPolicyRules:[(action! exitCodes:(operator! values:[int))
  securityContext:(+SecurityContext appArmorProfile:SecurityProfile) volumeMounts:[FdbVolumeMount)
FdbSecurityContext:(+PodSecurityContext appArmorProfile:SecurityProfile seLinuxChangePolicy
  supplementalGroupsPolicy)
FdbTopologySpreadConstraints:(labelSelector:LabelSelector matchLabelKeys:[string maxSkew!:int
  minDomains:int nodeAffinityPolicy nodeTaintsPolicy topologyKey! whenUnsatisfiable!)
ImageVolume:(pullPolicy reference)
FdbVolume:(+Volume ephemeral:(volumeClaimTemplate:(metadata:FdbMetadata spec!:ClaimSpec))
  image:ImageVolume projected:(defaultMode:int sources:[(+Sources
  podCertificate:(certificateChainPath credentialBundlePath keyPath keyType!
  maxExpirationSeconds:int signerName! userAnnotations:{string))))
PodSpec:(activeDeadlineSeconds:long affinity:Affinity automountServiceAccountToken:bool
  dnsConfig:DnsConfig dnsPolicy enableServiceLinks:bool hostAliases:[(hostnames:[string ip!)
  hostIPC:bool hostNetwork:bool hostPID:bool hostUsers:bool hostname imagePullSecrets:[Reference
  nodeName nodeSelector:{string overhead:{quantity preemptionPolicy priority:int priorityClassName
  readinessGates:[(conditionType!) resourceClaims:[(name! resourceClaimName
  resourceClaimTemplateName) resources:FdbResources restartPolicy runtimeClassName schedulerName
  schedulingGates:[Named serviceAccount serviceAccountName setHostnameAsFQDN:bool
  shareProcessNamespace:bool subdomain terminationGracePeriodSeconds:long tolerations:[Toleration)
FdbPodSpec:(+PodSpec containers!:[FdbContainer ephemeralContainers:[(+FdbContainer
  targetContainerName) hostnameOverride initContainers:[FdbContainer os:Named
  securityContext:FdbSecurityContext topologySpreadConstraints:[FdbTopologySpreadConstraints
  volumes:[FdbVolume workloadRef:(name! podGroup! podGroupReplicaKey))
FoundationDBCluster:(automationOptions:(cacheDatabaseStatusForReconciliation:bool
  configureDatabase:bool databaseInteractionMode deletionMode failedPodDurationSeconds:long
  ignoreLogGroupsForUpgrade:[string ignoreMissingProcessesSeconds:long
  ignorePendingPodsDuration:long ignoreTerminatingPodsSeconds:long killProcesses:bool
  maintenanceModeOptions:(UseMaintenanceModeChecker:bool maintenanceModeTimeSeconds:long
  resetMaintenanceMode:bool) maxConcurrentReplacements:long podUpdateStrategy removalMode
  replacements:(enabled:bool failureDetectionTimeSeconds:long faultDomainBasedReplacements:bool
  maxConcurrentReplacements:long maxFaultDomainsWithTaintedProcessGroups:scalar
  taintReplacementOptions:[(durationInSeconds!:long key!) taintReplacementTimeSeconds:long)
  synchronizationMode useLocalitiesForExclusion:bool useManagementAPI:bool
  useNonBlockingExcludes:bool waitBetweenRemovalsSeconds:long) buggify:(blockRemoval:[string
  crashLoop:[string crashLoopContainers:[(containerName targets:[string) emptyMonitorConf:bool
  ignoreDuringRestart:[string noSchedule:[string) configMap:(apiVersion binaryData:{string
  data:{string immutable:bool kind metadata:FdbMetadata) coordinatorSelection:[(priority:long
  processClass) dataCenter dataHall databaseConfiguration:(commit_proxies:long
  excluded_servers:[(address locality) grv_proxies:long log_routers:long log_spill:long
  log_version:long logs:long perpetual_storage_wiggle:long perpetual_storage_wiggle_engine
  perpetual_storage_wiggle_locality proxies:long redundancy_mode regions:[(datacenters:[(id
  priority:long satellite:long) satellite_logs:long satellite_redundancy_mode) remote_logs:long
  resolvers:long storage:long storage_engine storage_migration_type usable_regions:long)
  faultDomain:(key value valueFrom zoneCount:long zoneIndex:long) ignoreUpgradabilityChecks:bool
  imageType labels:(filterOnOwnerReference:bool matchLabels:{string processClassLabels:[string
  processGroupIDLabels:[string resourceLabels:{string) lockOptions:(denyList:[(allow:bool id)
  disableLocks:bool lockDurationMinutes:long lockKeyPrefix) logGroup logServersPerPod:long
  mainContainer:FdbContainerOverrides maxZonesWithUnavailablePods:long
  minimumUptimeSecondsForBounce:long partialConnectionString:(coordinators:[string databaseName
  generationID) processCounts:(backup:long cluster_controller:long commit_proxy:long
  coordinator:long data_distributor:long fast_restore:long grv_proxy:long log:long master:long
  proxy:long ratekeeper:long resolution:long router:long stateless:long storage:long
  storage_cache:long test:long tester:long transaction:long unset:long) processGroupIDPrefix
  processGroupsToRemove:[string processGroupsToRemoveWithoutExclusion:[string
  processes:{(customParameters:[string podTemplate:(metadata:FdbMetadata spec:FdbPodSpec)
  volumeClaimTemplate:(apiVersion kind metadata:FdbMetadata spec:ClaimSpec
  status:(accessModes:[string allocatedResourceStatuses:{string allocatedResources:{quantity
  capacity:{quantity conditions:[(lastProbeTime lastTransitionTime message reason status! type!)
  currentVolumeAttributesClassName modifyVolumeStatus:(status! targetVolumeAttributesClassName)
  phase))) replaceInstancesWhenResourcesChange:bool routing:(defineDNSLocalityFields:bool dnsDomain
  headlessService:bool podIPFamily:long publicIPSource useDNSInClusterFile:bool)
  seedConnectionString sidecarContainer:FdbContainerOverrides sidecarVariables:[string skip:bool
  storageServersPerPod:long trustedCAs:[string useExplicitListenAddress:bool version!)

Feature:FeatureModification|VolumeAttributesClass|DisablePDDefaultReadinessProbe|UsePDReadyAPI|SessionTokenSigning
Switch:(enabled:bool)
Cluster:(bootstrapSQL:Reference featureGates:[(name!:Feature) paused:bool revisionHistoryLimit:count
  security:(sessionTokenSigningCertKeyPair:Reference) suspendAction:(suspendCompute:bool)
  tlsCluster:Switch upgradePolicy)
TemplateMetadata:(annotations:{string labels:{string name)
OverlayHandler:(exec:Exec httpGet:(+HttpGet port:scalar) sleep:(seconds:long) tcpSocket:(host
  port:scalar))
OverlayProbe:(+Probe grpc:(port:int service) httpGet:(+HttpGet port:scalar) tcpSocket:(host
  port:scalar))
OverlayProfile:(localhostProfile type)
OverlayContainer:(+Container lifecycle:(postStart:OverlayHandler preStop:OverlayHandler)
  livenessProbe:OverlayProbe readinessProbe:OverlayProbe resources:FdbResources
  securityContext:(+SecurityContext appArmorProfile:OverlayProfile seccompProfile:OverlayProfile)
  startupProbe:OverlayProbe volumeDevices:[(devicePath! name) volumeMounts:[(+FdbVolumeMount name))
OverlayVolume:(+Volume awsElasticBlockStore:(fsType partition:int readOnly:bool volumeID)
  azureDisk:(+AzureDiskVolume diskName diskURI) azureFile:(readOnly:bool secretName shareName)
  cephfs:(+CephfsVolume monitors:[string) cinder:(fsType readOnly:bool secretRef:Reference volumeID)
  csi:(+CsiVolume driver) ephemeral:(volumeClaimTemplate:(metadata:FdbMetadata spec:(+ClaimSpec
  dataSourceRef:(apiGroup kind name namespace)))) flexVolume:(+FlexVolume driver)
  gcePersistentDisk:(fsType partition:int pdName readOnly:bool) gitRepo:(directory repository
  revision) glusterfs:(endpoints path readOnly:bool) hostPath:(path type) image:ImageVolume
  iscsi:(+IscsiVolume iqn lun:int targetPortal) nfs:(path readOnly:bool server)
  persistentVolumeClaim:(claimName readOnly:bool) photonPersistentDisk:(fsType pdID)
  portworxVolume:(fsType readOnly:bool volumeID) quobyte:(+QuobyteVolume registry volume)
  rbd:(+RbdVolume image monitors:[string) scaleIO:(+ScaleIOVolume gateway secretRef:Reference
  system) vsphereVolume:(fsType storagePolicyID storagePolicyName volumePath))
OverlayPodSpec:(+PodSpec containers:[OverlayContainer ephemeralContainers:[(+OverlayContainer
  targetContainerName) initContainers:[OverlayContainer os:Reference
  securityContext:(+FdbSecurityContext appArmorProfile:OverlayProfile seccompProfile:OverlayProfile)
  topologySpreadConstraints:[(+FdbTopologySpreadConstraints maxSkew:int) volumes:[OverlayVolume)
GroupResources:(cpu:quantity memory:quantity)
Port:(port!:int)
PeerServer:(ports:(client:Port peer:Port))
GroupVolume:(mounts!:[(mountPath subPath type!) name! storage!:quantity storageClassName
  volumeAttributesClassName)
Instance:(config image overlay:(pod:(metadata:TemplateMetadata spec:OverlayPodSpec)
  volumeClaims:[(name! volumeClaim!:(metadata:TemplateMetadata spec:ClaimSpec)))
  resources:GroupResources updateStrategy:(config:Restart|HotReload) version!)
PDInstance:(+Instance mode server:PeerServer volumes!:[GroupVolume)
Group:(cluster!:Named features:[Feature replicas!:count
  schedulePolicies:[(evenlySpread:(topologies!:[(topology!:{string weight:positive)) type!))
PDGroup:(+Group bootstrapped:bool template!:(metadata:TemplateMetadata spec!:PDInstance))
SchedulerInstance:(+Instance server:(ports:(client:Port)) volumes:[GroupVolume)
TSOGroup:(+Group template!:(metadata:TemplateMetadata spec!:SchedulerInstance))
SchedulerGroup:TSOGroup
SchedulingGroup:(+TSOGroup minReadySeconds:long)
TiCDCInstance:(+SchedulerInstance preStop:(image) server:(ports:(port:Port)))
TiCDCGroup:(+Group template!:(metadata:TemplateMetadata spec!:TiCDCInstance))
SleepPreStop:(sleepSeconds:int)
GroupProbes:(readiness:(type:tcp|command))
Sidecar:(image resources:GroupResources)
TiDBInstance:(+SchedulerInstance preStop:SleepPreStop probes:GroupProbes
  security:(authToken:(jwks!:Reference) tls:(mysql:Switch)) server:(labels:{string
  ports:(client:Port status:Port)) slowLog:Sidecar)
TiDBGroup:(+Group template!:(metadata:TemplateMetadata spec!:TiDBInstance))
TiFlashInstance:(+Instance logTailer:Sidecar proxyConfig server:(ports:(flash:Port metrics:Port
  proxy:Port proxyStatus:Port)) volumes!:[GroupVolume)
TiFlashGroup:(+Group template!:(metadata:TemplateMetadata spec!:TiFlashInstance))
TiKVInstance:(+Instance preStop:(image) server:PeerServer volumes!:[GroupVolume)
TiKVGroup:(+Group template!:(metadata:TemplateMetadata spec!:TiKVInstance))
TiProxyInstance:(+SchedulerInstance preStop:SleepPreStop probes:GroupProbes
  security:(tls:(backend:Switch mysql:Switch)) server:(labels:{string ports:(api:Port client:Port
  peer:Port)))
TiProxyGroup:(+Group template!:(metadata:TemplateMetadata spec!:TiProxyInstance))
)schema";

/// The inputs that have no CRD: a TidbCluster with several sets of a component, a
/// FoundationDBCluster with logical fault domains, and the values of the tidb-cluster Helm chart.
/// The chart has many more keys.
inline constexpr std::string_view kOtherSchemas = R"schema(
PdSet:(+Pd name)
TikvSet:(+Tikv name)
TidbSet:(+Tidb name)
ProposedTidbCluster:(+TidbCluster pd:*(+PdSet extra:[PdSet) pds:[PdSet
  tikv:*(+TikvSet extra:[TikvSet) tikvs:[TikvSet tidb:*(+TidbSet extra:[TidbSet) tidbs:[TidbSet)

ProposedFoundationDBCluster:(+FoundationDBCluster faultDomain:(distribution:any key value valueFrom
  zoneCount:long zoneIndex:long))

ChartSet:(affinity:Affinity annotations:{string image imagePullPolicy maxFailoverCount:count name
  nodeSelector:{string privileged:bool replicas:count resources:Resources separateSlowLog:bool
  service:(+Service exposeStatus:bool) storageClassName tolerations:[Toleration)
ChartComponent:(+ChartSet extra:[ChartSet)
ChartValues:(clusterName enableConfigMapRollout:bool enableTLSClient:bool enableTLSCluster:bool
  extraLabels:{string nodeSelector:{string pd:ChartComponent tidb:ChartComponent
  tikv:ChartComponent tolerations:[Toleration)
)schema";

/// If the `config` of PD, TiKV or TiDB is a mapping instead of TOML text, operator v1 decodes it
/// into Go types that have only these settings.
inline constexpr std::string_view kMappingSchemas = R"schema(
ColumnFamily:(block-based-bloom-filter:bool block-cache-size block-size
  bloom-filter-bits-per-key:long cache-index-and-filter-blocks:bool compaction-pri:long
  compaction-style:long compression-per-level:[string disable-auto-compactions:bool
  disable-block-cache:bool dynamic-level-bytes:bool enable-doubly-skiplist:bool
  force-consistency-checks:bool hard-pending-compaction-bytes-limit
  level0-file-num-compaction-trigger:long level0-slowdown-writes-trigger:long
  level0-stop-writes-trigger:long max-bytes-for-level-base max-bytes-for-level-multiplier:long
  max-compaction-bytes max-write-buffer-number:long min-write-buffer-number-to-merge:long
  num-levels:long optimize-filters-for-hits:bool pin-l0-filter-and-index-blocks:bool
  prop-keys-index-distance:long prop-size-index-distance:long read-amp-bytes-per-bit:long
  soft-pending-compaction-bytes-limit target-file-size-base titan:(blob-cache-size
  blob-file-compression blob-run-mode discardable-ratio:number gc-merge-rewrite:bool
  level_merge:bool max-gc-batch-size merge-small-file-threshold min-blob-size min-gc-batch-size
  sample-ratio:number) use-bloom-filter:bool whole-key-filtering:bool write-buffer-size)
LogFile:(filename log-rotate:bool max-backups:long max-days:long max-size:long)
MasterKey:(access-key endpoint key-id method path region secret-access-key type)
PdMapping:(auto-compaction-mode auto-compaction-retention-v2 cluster-version
  dashboard:(disable-telemetry:bool enable-experimental:bool enable-telemetry:bool
  internal-proxy:bool public-path-prefix tidb-cacert-path tidb-cert-path tidb-key-path)
  election-interval enable-grpc-gateway:bool enable-prevote:bool force-new-cluster:bool
  initial-cluster-token label-property:{[(key value) lease:long log:(development:bool
  disable-caller:bool disable-error-verbose:bool disable-stacktrace:bool disable-timestamp:bool
  file:LogFile format level) log-file log-level metric:(address interval job)
  namespace:{(hot-region-schedule-limit:long leader-schedule-limit:long max-replicas:long
  merge-schedule-limit:long region-schedule-limit:long replica-schedule-limit:long)
  namespace-classifier pd-server:(metric-storage use-region-storage:bool) quota-backend-bytes
  replication:(enable-placement-rules:bool location-labels:[string max-replicas:long
  strictly-match-label:bool) schedule:(disable-location-replacement:bool
  disable-make-up-replica:bool disable-namespace-relocation:bool disable-raft-learner:bool
  disable-remove-down-replica:bool disable-remove-extra-replica:bool
  disable-replace-offline-replica:bool enable-cross-table-merge:bool enable-one-way-merge:bool
  high-space-ratio:number hot-region-cache-hits-threshold:long hot-region-schedule-limit:long
  leader-schedule-limit:long low-space-ratio:number max-merge-region-keys:long
  max-merge-region-size:long max-pending-peer-count:long max-snapshot-count:long max-store-down-time
  merge-schedule-limit:long patrol-region-interval region-schedule-limit:long
  replica-schedule-limit:long schedulers-payload:{string schedulers-v2:[(args:[string disable:bool
  type) split-merge-interval tolerant-size-ratio:number) security:(cacert-path
  cert-allowed-cn:[string cert-path key-path) tikv-interval tso-save-interval)
TikvMapping:(backup:(num-threads:long) coprocessor:(batch-split-limit:long region-max-keys:long
  region-max-size region-split-keys:long region-split-size split-region-on-table:bool)
  gc:(batch-keys:long compaction-filter-skip-version-check:bool enable-compaction-filter:bool
  max-write-bytes-per-sec) import:(import-dir max-open-engines:long max-prepare-duration
  num-import-jobs:long num-import-sst-jobs:long num-threads:long region-split-size
  stream-channel-window:long upload-speed-limit) log-file log-format log-level log-rotation-size
  log-rotation-timespan panic-when-unexpected-key-or-data:bool pd:(endpoints:[string retry-interval
  retry-log-every:long retry-max-count:long) pessimistic-txn:(enabled:bool pipelined:bool
  wait-for-lock-timeout wake-up-delay-duration) raftdb:(allow-concurrent-memtable-write:bool
  bytes-per-sync compaction-readahead-size create-if-missing:bool defaultcf:ColumnFamily
  enable-pipelined-write:bool enable-statistics:bool info-log-dir info-log-keep-log-file-num:long
  info-log-max-size info-log-roll-time max-background-jobs:long max-manifest-file-size
  max-open-files:long max-sub-compactions:long max-total-wal-size stats-dump-period
  use-direct-io-for-flush-and-compaction:bool wal-bytes-per-sync wal-dir wal-recovery-mode
  wal-size-limit wal-ttl-seconds:long writable-file-max-buffer-size)
  raftstore:(abnormal-leader-missing-duration allow-remove-leader:bool apply-early:bool
  apply-max-batch-size:long apply-pool-size:long apply-yield-duration clean-stale-peer-delay
  cleanup-import-sst-interval consistency-check-interval dev-assert:bool hibernate-regions:bool
  leader-transfer-max-log-lag:long lock-cf-compact-bytes-threshold lock-cf-compact-interval
  max-leader-missing-duration max-peer-down-duration merge-check-tick-interval
  merge-max-log-gap:long messages-per-tick:long notify-capacity:long pd-heartbeat-tick-interval
  pd-store-heartbeat-tick-interval peer-stale-state-check-interval perf-level:long prevote:bool
  raft-base-tick-interval raft-election-timeout-ticks:long raft-entry-cache-life-time
  raft-entry-max-size raft-heartbeat-ticks:long raft-log-gc-count-limit:long raft-log-gc-size-limit
  raft-log-gc-threshold:long raft-log-gc-tick-interval raft-max-inflight-msgs:long
  raft-max-size-per-msg raft-reject-transfer-leader-duration raft-store-max-leader-lease
  region-compact-check-interval region-compact-check-step:long region-compact-min-tombstones:long
  region-compact-tombstones-percent:long region-split-check-diff report-region-flow-interval
  right-derive-when-split:bool snap-apply-batch-size snap-gc-timeout snap-mgr-gc-tick-interval
  split-region-check-tick-interval store-max-batch-size:long store-pool-size:long
  store-reschedule-duration sync-log:bool use-delete-range:bool)
  readpool:(coprocessor:(high-concurrency:long low-concurrency:long max-tasks-per-worker-high:long
  max-tasks-per-worker-low:long max-tasks-per-worker-normal:long normal-concurrency:long stack-size
  use-unified-pool:bool) storage:(high-concurrency:long low-concurrency:long
  max-tasks-per-worker-high:long max-tasks-per-worker-low:long max-tasks-per-worker-normal:long
  normal-concurrency:long stack-size use-unified-pool:bool) unified:(max-tasks-per-worker:long
  max-thread-count:long min-thread-count:long stack-size)) refresh-config-interval
  rocksdb:(auto-tuned:bool bytes-per-sync compaction-readahead-size create-if-missing:bool
  defaultcf:ColumnFamily enable-pipelined-write:bool enable-statistics:bool info-log-dir
  info-log-keep-log-file-num:long info-log-max-size info-log-roll-time lockcf:ColumnFamily
  max-background-jobs:long max-manifest-file-size max-open-files:long max-sub-compactions:long
  max-total-wal-size raftcf:ColumnFamily rate-bytes-per-sec rate-limiter-mode:long stats-dump-period
  titan:(dirname disable-gc:bool enabled:bool max-background-gc:long purge-obsolete-files-period)
  use-direct-io-for-flush-and-compaction:bool wal-bytes-per-sync wal-recovery-mode:long
  wal-size-limit wal-ttl-seconds:long writable-file-max-buffer-size writecf:ColumnFamily)
  security:(ca-path cert-allowed-cn:[string cert-path cipher-file encryption:(data-encryption-method
  data-key-rotation-period master-key:(access-key endpoint key-id method path region
  secret-access-key type) previous-master-key:(access-key endpoint key-id method path region
  secret-access-key type)) key-path override-ssl-target) server:(concurrent-recv-snap-limit:long
  concurrent-send-snap-limit:long enable-request-batch:bool end-point-batch-row-limit:long
  end-point-enable-batch-if-possible:long end-point-recursion-limit:long
  end-point-request-max-handle-duration end-point-stream-batch-row-limit:long
  end-point-stream-channel-size:long grpc-compression-type grpc-concurrency:long
  grpc-concurrent-stream:long grpc-keepalive-time grpc-keepalive-timeout grpc-memory-pool-quota
  grpc-raft-conn-num:long grpc-stream-initial-window-size heavy-load-threshold:long
  heavy-load-wait-duration labels:{string max-grpc-send-msg-len:long
  request-batch-enable-cross-command:bool request-batch-wait-duration snap-max-total-size
  snap-max-write-bytes-per-sec stats-concurrency:long status-thread-pool-size) slow-log-file
  slow-log-threshold storage:(block-cache:(capacity high-pri-pool-ratio:number memory-allocator
  num-shard-bits:long shared:bool strict-capacity-limit:bool) max-key-size:long reserve-space
  scheduler-concurrency:long scheduler-notify-capacity:long scheduler-pending-write-threshold
  scheduler-worker-pool-size:long))
TidbMapping:(alter-primary-key:bool binlog:(binlog-socket enable:bool ignore-error:bool strategy
  write-timeout) check-mb4-value-in-utf8:bool compatible-kill-query:bool cors
  delay-clean-table-lock:long enable-batch-dml:bool enable-dynamic-config:bool enable-streaming:bool
  enable-table-lock:bool enable-telemetry:bool experimental:(allow-auto-random:bool
  allow-expression-index:bool) isolation-read:(engines:[string) labels:{string lease
  log:(disable-timestamp:bool enable-error-stack:bool enable-slow-log:bool enable-timestamp:bool
  expensive-threshold:long file:LogFile format level query-log-max-len:long
  record-plan-in-slow-log:long slow-query-file slow-threshold:long) lower-case-table-names:long
  max-index-length:long max-server-connections:long mem-quota-query:long
  new_collations_enabled_on_first_bootstrap:bool oom-action oom-use-tmp-storage:bool
  opentracing:(enable:bool reporter:(buffer-flush-interval:long local-agent-host-port log-spans:bool
  queue-size:long) rpc-metrics:bool sampler:(max-operations:long param:number
  sampling-refresh-interval:long sampling-server-url type)) performance:(agg-push-down-join:bool
  bind-info-lease committer-concurrency:long cross-join:bool feedback-probability:number
  force-priority max-memory:long max-procs:long max-txn-ttl:long pseudo-estimate-ratio:number
  query-feedback-limit:long run-auto-analyze:bool stats-lease stmt-count-limit:long
  tcp-keep-alive:bool txn-entry-count-limit:long txn-total-size-limit:long)
  pessimistic-txn:(enable:bool max-retry-count:long) plugin:(dir load)
  prepared-plan-cache:(capacity:long enabled:bool memory-guard-ratio:number)
  proxy-protocol:(header-timeout:long networks) repair-mode:bool repair-table-list:[string
  run-ddl:bool security:(cluster-ssl-ca cluster-ssl-cert cluster-ssl-key cluster-verify-cn:[string
  skip-grant-table:bool ssl-ca ssl-cert ssl-key) skip-register-to-dashboard:bool socket
  split-region-max-num:long split-table:bool status:(metrics-addr metrics-interval:long
  record-db-qps:bool report-status:bool) stmt-summary:(enable:bool enable-internal-query:bool
  history-size:long max-sql-length:long max-stmt-count:long refresh-interval:long)
  tikv-client:(batch-wait-size:long commit-timeout copr-cache:(admission-max-result-mb:number
  admission-min-process-ms:long capacity-mb:number enable:bool) grpc-connection-count:long
  grpc-keepalive-time:long grpc-keepalive-timeout:long max-batch-size:long max-batch-wait-time:long
  max-txn-time-use:long overload-threshold:long region-cache-ttl:long store-limit:long
  store-liveness-timeout) tmp-storage-path tmp-storage-quota:long token-limit:long
  treat-old-version-utf8-as-utf8mb4:bool txn-local-latches:(capacity:long enabled:bool))
)schema";

}  // namespace ballast::operators
